using System.Text.Json;
using Grpc.Core;

namespace SwarmOrleans.CsiPlugin;

/// <summary>The shared storage. Each volume has a state file, locked during a call, and a log of its calls.</summary>
internal sealed class Pool(string directory)
{
    public string ImageOf(string id) => PathOf(id, "img");

    public string LogOf(string id) => PathOf(id, "log");

    /// <summary>A test creates this file when it powers a node off. Only then may a mounted volume be detached.</summary>
    public bool IsPoweredOff(string nodeId) => File.Exists(PathOf(nodeId, "off"));

    /// <summary>Runs a call on a volume's state, which is saved if the call succeeds.</summary>
    public async Task<T> RunAsync<T>(string id, string nodeId, ServerCallContext context, Func<PoolVolume, Task<T>> call)
    {
        var entry = $"{Path.GetFileName(context.Method)} {nodeId}".TrimEnd();

        // Calls for different nodes of a shared volume may overlap, and take turns.
        await using var exclusive = TryLock(PathOf($"{id}@{nodeId}", "lock"));
        await using var file = await LockAsync(PathOf(id, "json"), context.CancellationToken);
        try
        {
            Rules.Argument(id.Length > 0, "a volume id or name is required");
            Rules.Require(exclusive is not null, StatusCode.Aborted, "another call for this volume and node is in progress");
            var volume = file.Length == 0 ? new PoolVolume() : (await JsonSerializer.DeserializeAsync<PoolVolume>(file))!;
            var response = await call(volume);
            file.SetLength(0);
            await JsonSerializer.SerializeAsync(file, volume);
            await File.AppendAllLinesAsync(LogOf(id), [entry]);
            return response;
        }
        catch (RpcException e)
        {
            await File.AppendAllLinesAsync(LogOf(id), [$"REJECTED {entry}: {e.Status.Detail}"]);
            throw;
        }
    }

    private static async Task<FileStream> LockAsync(string path, CancellationToken cancellationToken)
    {
        FileStream? file;
        while ((file = TryLock(path)) is null)
        {
            await Task.Delay(10, cancellationToken);
        }

        return file;
    }

    private static FileStream? TryLock(string path)
    {
        try
        {
            return new FileStream(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        }
        catch (IOException) when (File.Exists(path))
        {
            return null;
        }
    }

    private string PathOf(string id, string extension) => Path.Combine(directory, $"{Uri.EscapeDataString(id)}.{extension}");
}

/// <summary>A volume's state. The dictionaries hold a path by node id.</summary>
internal sealed class PoolVolume
{
    /// <summary>Zero if the volume does not exist.</summary>
    public long Size { get; set; }

    /// <summary>The secret <c>password</c> at creation, which later calls must repeat.</summary>
    public string? Password { get; set; }

    public string Capability { get; set; } = "";

    public Dictionary<string, string> Attached { get; init; } = [];

    public Dictionary<string, string> Staged { get; init; } = [];

    public Dictionary<string, string> Published { get; init; } = [];
}
