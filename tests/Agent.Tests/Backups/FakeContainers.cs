using System.Collections.Concurrent;
using Docker.DotNet.Models;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Backups;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Tests.Unit.Agent.OffsiteBackups;

/// <summary>Containers that write to every volume, and their watchdog.</summary>
internal sealed class FakeContainers : IBackupContainers, IWatchdogLauncher, IWatchdog
{
    private readonly ConcurrentDictionary<string, VolumeWriter> _writers = new();

    public ConcurrentQueue<string> Calls { get; } = new();

    public TaskCompletionSource Unpaused { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>A pause takes effect when this completes.</summary>
    public Task PauseDelay { get; set; } = Task.CompletedTask;

    public Func<ExecSpec, IExecChannel> Exec { get; set; } = _ => throw new TaskException("no running container");

    public List<WriterProcess> Processes { get; } = [];

    public bool RefusesUnpause { get; set; }

    public int FreezeTimeouts { get; set; }

    public IEnumerable<string> Paused =>
        _writers.Values.Where(w => w.IsPaused).Select(w => w.Id).Order(StringComparer.Ordinal);

    public void Set(string id, bool isPaused = false, bool isStarting = false) =>
        _writers[id] = new VolumeWriter(id, id, isPaused, isStarting, TaskId: id);

    public Task<IReadOnlyList<VolumeWriter>> WritersAsync(
        IReadOnlyList<string> volumes, CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<VolumeWriter>>([.. _writers.Values]);

    public async Task PauseAsync(string id, CancellationToken cancellationToken)
    {
        Calls.Enqueue($"pause {id}");
        await PauseDelay;
        if (FreezeTimeouts-- > 0)
        {
            throw new TaskException("OCI runtime pause failed: unable to freeze");
        }

        Set(id, isPaused: true);
    }

    public Task UnpauseAsync(string id, CancellationToken cancellationToken)
    {
        if (RefusesUnpause)
        {
            return Task.FromException(new TaskException("the engine is down"));
        }

        Calls.Enqueue($"unpause {id}");
        Set(id);
        Unpaused.TrySetResult();
        return Task.CompletedTask;
    }

    public Task<List<string>> AddJournalsAsync(string id, StagedVolume volume, CancellationToken cancellationToken) =>
        Task.FromResult<List<string>>([]);

    public Task RequireCommitsAsync(string source, CancellationToken cancellationToken) => Task.CompletedTask;

    public Task<string?> FindFileWithWalAsync(string source, CancellationToken cancellationToken) =>
        Task.FromResult<string?>(null);

    public Task<IReadOnlyList<WriterProcess>> ProcessesAsync(string id, CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<WriterProcess>>(Processes);

    public Task<bool> IsInAsync(string id, string path, string volume, CancellationToken cancellationToken) =>
        Task.FromResult(path == $"/{volume}");

    public Task<ContainerInspectResponse?> InspectTaskAsync(string taskId, CancellationToken cancellationToken) =>
        Task.FromResult<ContainerInspectResponse?>(new ContainerInspectResponse());

    public Task<IExecChannel> ExecAsync(string taskId, ExecSpec spec, CancellationToken cancellationToken) =>
        Task.FromResult(Exec(spec));

    public Task<IWatchdog> StartAsync(IReadOnlyList<string> ids, TimeSpan limit, CancellationToken cancellationToken)
    {
        Calls.Enqueue($"watch {string.Join(' ', ids)}");
        return Task.FromResult<IWatchdog>(this);
    }

    public void Dismiss() => Calls.Enqueue("dismiss");

    public void Dispose()
    {
    }
}
