using Grpc.Core;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Contracts;
using SwarmOrleans.Disks;

namespace SwarmOrleans.Agent.Volumes;

/// <summary>Reports the node's named volumes to the managers, and serves their requests about them.</summary>
public sealed partial class LocalVolumeAgent : IDisposable
{
    /// <summary>What the volumes with received WAL start with. They are not the user's, so none is reported.</summary>
    internal const string SpoolPrefix = "swarmorleans-wal-";

    // An unchanged list is sent again now and then, because reports and operations can overtake each other.
    private static readonly TimeSpan RefreshInterval = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan MinInterval = TimeSpan.FromMilliseconds(100);

    private readonly IEngineVolumes _engine;
    private readonly DiskBudget _disks;
    private readonly StagingArea _staging;
    private readonly AsideVolumes _asides;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private Task _engineChange = Task.CompletedTask;
    private string _lastError = "";
    private string? _root;
    private long? _protectionFailedAt;

    internal LocalVolumeAgent(IEngineVolumes engine, DiskBudget disks, string nodeId, TimeProvider time, ILogger logger)
    {
        _engine = engine;
        _disks = disks;
        _staging = new StagingArea(engine, nodeId);
        _asides = new AsideVolumes(engine);
        _time = time;
        _logger = logger;
    }

    /// <summary>Stores identities; null for an agent that keeps none.</summary>
    internal IGuardedEngine? Identities { get; init; }

    internal VolumeAccess CreateAccess() => new(_engine, _staging, _disks, _time) { Asides = _asides };

    /// <summary>The handler of <see cref="VolumeStreams.Protocol"/>.</summary>
    public Task ServeAsync(NodeStream stream, CancellationToken cancellationToken)
    {
        var volumes = CreateAccess();
        return volumes.Server.ServeAsync(stream, cancellationToken);
    }

    /// <summary>Reports for the duration of one session.</summary>
    public async Task ReportAsync(CallInvoker manager, CancellationToken cancellationToken)
    {
        (VolumeInventory? Inventory, long At) last = default;
        var asked = new LocalVolumeResponse();
        var requested = Identities?.ReportRequested ?? new AsyncSignal();
        using var writes = new FirstWrites(requested.Set);
        while (true)
        {
            try
            {
                var all = await _engine.ListAsync(cancellationToken);
                await ForgetMovedRootAsync(all, cancellationToken);
                if (await ProtectAsidesAsync(all, cancellationToken))
                {
                    all = await _engine.ListAsync(cancellationToken);
                }

                var inventory = new VolumeInventory { Local = { all.Local.Where(IsReported) }, Remote = { all.Remote } };
                await AddIdentitiesAsync(inventory, cancellationToken);
                await AddSourcesAsync(inventory, all, asked.WatchedPaths, cancellationToken);
                inventory.Written.AddRange(writes.Written.Where(inventory.Sources.ContainsKey));
                var interval = RefreshInterval;
                if (!inventory.Equals(last.Inventory) || _time.GetElapsedTime(last.At) >= RefreshInterval)
                {
                    last = default;
                    var client = new LocalVolumeControl.LocalVolumeControlClient(manager);
                    var response = await client.ReportLocalVolumesAsync(
                        inventory, cancellationToken: cancellationToken);
                    foreach (var (volume, identity) in inventory.Identities)
                    {
                        Identities?.Generations?.NoteReported(volume, identity);
                    }

                    var hasNewPaths = response.WatchedPaths.Except(asked.WatchedPaths).Any();
                    asked = response;
                    var hasNewWatch = await WatchAsync(writes, inventory, response, cancellationToken);
                    if (await StoreIdentitiesAsync(response.Updates, cancellationToken) || hasNewPaths || hasNewWatch)
                    {
                        interval = MinInterval;
                    }
                    else
                    {
                        last = (inventory, _time.GetTimestamp());
                    }
                }

                var isUnsettled = inventory.Sources.Values.Any(s => s.LastChange == DataMounts.UnsettledFiles);
                if ((asked.AwaitsSource || !writes.IsComplete || isUnsettled) && interval > RetryInterval)
                {
                    interval = RetryInterval;
                }

                await _staging.RemoveAbandonedAsync(all.Local, cancellationToken);
                _lastError = "";
                await Task.Delay(MinInterval, _time, cancellationToken);
                if (await WaitAsync(requested, interval, cancellationToken))
                {
                    last = default;
                }
            }
            catch (Exception e) when (e is RpcException or TaskException && !cancellationToken.IsCancellationRequested)
            {
                // Elections and engine restarts pass by themselves.
                if (e is RpcException { StatusCode: StatusCode.InvalidArgument } or TaskException { IsTemporary: false } && e.Message != _lastError)
                {
                    LogReportFailed(_lastError = e.Message);
                }

                await Task.Delay(RetryInterval, _time, cancellationToken);
            }
        }
    }

    /// <inheritdoc />
    public void Dispose() => (_engine as IDisposable)?.Dispose();

    // True if a report was requested. The engine's signal has one waiter, which outlasts a request.
    private async Task<bool> WaitAsync(AsyncSignal requested, TimeSpan interval, CancellationToken cancellationToken)
    {
        if (_engineChange.IsCompleted)
        {
            _engineChange = _engine.WaitForChangeAsync(RefreshInterval, cancellationToken);
        }

        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var request = requested.WaitAsync(interval, _time, ended.Token);
        await Task.WhenAny(_engineChange, request);
        ended.Cancel();
        await ((Task)request).ConfigureAwait(
            ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        cancellationToken.ThrowIfCancellationRequested();
        return request is { IsCompletedSuccessfully: true, Result: true };
    }

    // True if the report may be out of date now.
    private async Task<bool> WatchAsync(
        FirstWrites writes, VolumeInventory inventory, LocalVolumeResponse asked, CancellationToken cancellationToken)
    {
        if (Identities is null)
        {
            return false;
        }

        await Identities.MarkSourcesAsync(asked.Unmarked, cancellationToken);
        var marked = await Identities.ObserveReadableAsync(asked.Unmarked, cancellationToken);
        var places = new List<FirstWrites.Place>();
        foreach (var name in asked.Unwritten.Distinct())
        {
            if (await Identities.LocateFilesAsync(name, cancellationToken) is { } path)
            {
                var lineage = inventory.Sources.GetValueOrDefault(name)?.Lineage;
                places.Add(new(name, path, lineage ?? inventory.Identities.GetValueOrDefault(name)?.Id ?? ""));
            }
        }

        var hasNewLineage = marked.Any(
            source => source.Value.Lineage != inventory.Sources.GetValueOrDefault(source.Key, source.Value).Lineage);
        return writes.Watch(places) || hasNewLineage;
    }

    private static bool IsReported(string name) =>
        !StagingArea.IsStaging(name) && !name.StartsWith(SpoolPrefix, StringComparison.Ordinal);

    // The engine may have restarted with another data root, and the former one still has the identities of that time.
    private async Task ForgetMovedRootAsync(VolumeInventory all, CancellationToken cancellationToken)
    {
        var sample = all.Local.Count == 0 ? null : await _engine.FindAsync(all.Local[0], cancellationToken);
        if (sample is not null && !sample.Mountpoint.StartsWith($"{_root}/", StringComparison.Ordinal))
        {
            _root = null;
        }
    }

    // True if the list is out of date now.
    private async Task<bool> ProtectAsidesAsync(VolumeInventory all, CancellationToken cancellationToken)
    {
        // An attempt causes events, which would start the next one at once.
        if (_protectionFailedAt is { } failedAt && _time.GetElapsedTime(failedAt) < RetryInterval)
        {
            return false;
        }

        var hasChanged = false;
        foreach (var name in AsideVolumes.Among(all.Local))
        {
            try
            {
                _root ??= (await _engine.DescribeAsync(cancellationToken)).Root;
                hasChanged |= await _asides.ProtectAsync(_root, name, cancellationToken);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException or TaskException)
            {
                _protectionFailedAt = _time.GetTimestamp();
                LogProtectionFailed(name, e.Message);
            }
        }

        return hasChanged;
    }

    private async Task AddIdentitiesAsync(VolumeInventory inventory, CancellationToken cancellationToken)
    {
        if (Identities is null)
        {
            return;
        }

        _root ??= (await _engine.DescribeAsync(cancellationToken)).Root;
        try
        {
            foreach (var name in inventory.Local)
            {
                // A generation that is being stored is not durable yet, and a power cut would make the copy look older.
                await Identities.IdentityGate.RunAsync(name, () => AddAsync(name, _root), cancellationToken);
            }

            inventory.HasIdentities = Directory.Exists(_root);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            inventory.Identities.Clear();
        }

        Task AddAsync(string name, string root)
        {
            if (IdentityFiles.Read(Path.Combine(root, name)) is { } identity)
            {
                inventory.Identities.Add(name, identity);
            }

            if (UnwrittenVolumes.IsUnwritten(Path.Combine(root, name)))
            {
                inventory.Unwritten.Add(name);
            }

            return Task.CompletedTask;
        }
    }

    private async Task AddSourcesAsync(
        VolumeInventory inventory, VolumeInventory all, IEnumerable<string> paths, CancellationToken cancellationToken)
    {
        inventory.HasOptions = all.HasOptions;
        inventory.Options.Add(all.Options);
        if (Identities is not null)
        {
            var names = inventory.Local.Where(all.Options.ContainsKey).Concat(paths);
            inventory.Sources.Add(await Identities.ObserveReadableAsync(names, cancellationToken));
        }
    }

    // True if the report is out of date now.
    private async Task<bool> StoreIdentitiesAsync(
        IEnumerable<IdentityUpdate> updates, CancellationToken cancellationToken)
    {
        var hasStored = false;
        foreach (var update in updates.Where(u => Identities is not null && LocalMounts.IsVolumeName(u.Volume)))
        {
            await Identities!.IdentityGate.RunAsync(
                update.Volume,
                async () => hasStored |= await Identities.StoreIdentityAsync(update, cancellationToken),
                cancellationToken);
        }

        return hasStored;
    }

    [LoggerMessage(6702, LogLevel.Warning, "cannot report the node's volumes: {Reason}")]
    private partial void LogReportFailed(string reason);

    [LoggerMessage(6705, LogLevel.Warning, "cannot protect the set-aside volume {Volume} from a prune: {Reason}")]
    private partial void LogProtectionFailed(string volume, string reason);
}
