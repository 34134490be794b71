using System.Threading.Channels;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.Extensions.Logging.Abstractions;
using SwarmOrleans.Agent.Backups;
using SwarmOrleans.Agent.Linux;
using SwarmOrleans.Agent.Sessions;
using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Disks;
using SwarmOrleans.Silo.Streams;

namespace SwarmOrleans.Tests.Unit.Agent.LocalVolumes;

/// <summary>An engine whose volumes are temporary directories, with the real agent behind in-memory streams.</summary>
internal sealed class DirectoryEngine : IEngineVolumes, INodeStreams, IAsyncDisposable
{
    private readonly List<Task> _handlers = [];
    private readonly LocalVolumeAgent _agent;
    private readonly RestoreAgent _restores;

    public DirectoryEngine()
    {
        var time = TimeProvider.System;
        _agent = new LocalVolumeAgent(this, new DiskBudget(time), "n", time, NullLogger.Instance);
        var volumes = new VolumeAccess(this, new StagingArea(this, "n"), new DiskBudget(time), time);
        _restores = new RestoreAgent(volumes, null!, null!, null!);
    }

    public string Root { get; } = Directory.CreateTempSubdirectory("volumes").FullName;

    public List<VolumeUser> Users { get; } = [];

    /// <summary>Called before and after a volume is removed, or created as unprunable.</summary>
    public Action AroundChange { get; set; } = () => { };

    public bool WasMounted { get; set; }

    public static (NodeStream Near, NodeStream Far) Pair()
    {
        var (up, down) = (new FramePipe(), new FramePipe());
        return (new NodeStream("far", down, up, up.Close), new NodeStream("near", up, down, down.Close));
    }

    public string PathOf(string volume, string file = "") => Path.Combine(Root, volume, "_data", file);

    public Task IdleAsync() => Task.WhenAny(Task.WhenAll(_handlers));

    public Task<NodeStream> OpenAsync(string nodeId, string protocol, CancellationToken cancellationToken)
    {
        var (near, far) = Pair();
        var acceptor = new StreamAcceptor(
            new Dictionary<string, Func<NodeStream, CancellationToken, Task>>(), NullLogger.Instance);
        var isRestore = protocol == BackupNames.RestoreProtocol;
        _handlers.Add(acceptor.ServeAsync(far, nodeId, isRestore ? _restores.ServeAsync : _agent.ServeAsync));
        return Task.FromResult(near);
    }

    public Task<(string Root, string UserMapping)> DescribeAsync(CancellationToken cancellationToken) => Task.FromResult((Root, ""));

    public Task<bool> ContainsAgentAsync(CancellationToken cancellationToken) => Task.FromResult(false);

    public Task<VolumeInventory> ListAsync(CancellationToken cancellationToken) =>
        Task.FromResult(new VolumeInventory { Local = { new DirectoryInfo(Root).GetFileSystemInfos().Select(f => f.Name) } });

    public Task<NodeVolume?> FindAsync(string name, CancellationToken cancellationToken) =>
        Task.FromResult(Directory.Exists(PathOf(name)) ? new NodeVolume { Name = name, Mountpoint = PathOf(name) } : null);

    public Task<string> CreateAsync(string name, IDictionary<string, string> labels, CancellationToken cancellationToken) =>
        Task.FromResult(Directory.CreateDirectory(PathOf(name)).FullName);

    public async Task CreateUnprunableAsync(string name, CancellationToken cancellationToken)
    {
        AroundChange();
        await CreateAsync(name, new Dictionary<string, string>(), cancellationToken);
        await File.WriteAllTextAsync(Path.Combine(Root, name, "opts.json"), "", cancellationToken);
        AroundChange();
    }

    public Task<bool> IsPrunableAsync(string name, CancellationToken cancellationToken) =>
        Task.FromResult(Directory.Exists(PathOf(name)) && !File.Exists(Path.Combine(Root, name, "opts.json")));

    public async Task RemoveAsync(string name, CancellationToken cancellationToken)
    {
        AroundChange();
        await ToolProcess.OutputOfAsync("rm", ["-rf", Path.Combine(Root, name)], cancellationToken);
        AroundChange();
    }

    public Task<IReadOnlyList<VolumeUser>> UsersAsync(string name, CancellationToken cancellationToken) => Task.FromResult<IReadOnlyList<VolumeUser>>(Users);

    public Task<bool> WasMountedSinceAsync(string name, DateTimeOffset since, CancellationToken cancellationToken) => Task.FromResult(WasMounted);

    public Task WaitForChangeAsync(TimeSpan interval, CancellationToken cancellationToken) => Task.Delay(interval, cancellationToken);

    public async ValueTask DisposeAsync()
    {
        await IdleAsync();
        Directory.Delete(Root, recursive: true);
    }

    private sealed class FramePipe : IAsyncStreamReader<StreamFrame>, IAsyncStreamWriter<StreamFrame>
    {
        private readonly Channel<byte[]> _frames = Channel.CreateUnbounded<byte[]>();

        public StreamFrame Current { get; private set; } = new();

        public WriteOptions? WriteOptions { get; set; }

        public void Close() => _frames.Writer.TryComplete();

        public async Task<bool> MoveNext(CancellationToken cancellationToken)
        {
            var hasNext = await _frames.Reader.WaitToReadAsync(cancellationToken);
            Current = hasNext ? StreamFrame.Parser.ParseFrom(await _frames.Reader.ReadAsync(cancellationToken)) : Current;
            return hasNext;
        }

        public Task WriteAsync(StreamFrame message) => WriteAsync(message, CancellationToken.None);

        public Task WriteAsync(StreamFrame message, CancellationToken cancellationToken) => _frames.Writer.WriteAsync(message.ToByteArray(), cancellationToken).AsTask();
    }
}
