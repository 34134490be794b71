using System.Text.Json;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Networks;

/// <summary>Writes the files from which the network daemon works and the agent restarts.</summary>
/// <param name="files">Those in the state directory.</param>
/// <param name="configFile">The current <see cref="DaemonConfig"/>.</param>
/// <param name="readState">Returns the managers' state, which may be ahead of the last plan.</param>
/// <param name="logger">Log.</param>
internal sealed partial class OverlayStorage(
    NetworkFiles files, string configFile, Func<AssignmentsMessage> readState, ILogger logger)
{
    private readonly AppendedFile _config = new(configFile);
    private readonly AppendedFile _snapshot = new(files.Snapshot);
    private DaemonPlan? _daemon;
    private string _lastError = "";

    /// <summary>That of the last plan.</summary>
    public TrafficPhase AppliedPhase { get; private set; }

    /// <summary>The one that a power cut leaves.</summary>
    public TrafficPhase DurablePhase { get; private set; }

    /// <summary>The managers' state before the agent's restart; null if there is none.</summary>
    public AssignmentsMessage? LoadSnapshot()
    {
        AssignmentsMessage? snapshot = null;
        LogFailure(() => snapshot = File.Exists(files.Snapshot) ? SnapshotFormat.Read(File.ReadAllBytes(files.Snapshot)) : null);
        return snapshot;
    }

    /// <summary>A full disk does not stop networking: only the copies for restarts are lost.</summary>
    /// <param name="plan">The plan after the one that was saved last, or a whole one.</param>
    /// <param name="daemonReadsChanges">The running daemon understands changes that are appended to its file.</param>
    public void Save(OverlayPlan plan, bool daemonReadsChanges)
    {
        _daemon = plan.Daemon;
        if (plan.Change is null || !TryAppend(plan.Change.Records, daemonReadsChanges))
        {
            ReplaceConfig();
        }

        LogFailure(() => SaveForRestart(plan));
        AppliedPhase = PhaseOf(plan);
    }

    /// <summary>Leaves a configuration that a daemon of another build can read.</summary>
    public void CompactConfig()
    {
        if (_config.HasChanges)
        {
            LogFailure(ReplaceConfig);
        }
    }

    public void Delete()
    {
        foreach (var path in new[] { configFile, files.BootConfig, files.Snapshot }.Where(File.Exists))
        {
            File.Delete(path);
        }
    }

    private static TrafficPhase PhaseOf(OverlayPlan plan) => plan.Router?.Self.Phase ?? TrafficPhase.Off;

    private static byte[] Serialize(DaemonConfig config) => JsonSerializer.SerializeToUtf8Bytes(config, DaemonJson.Default.DaemonConfig);

    private bool TryAppend(List<DnsChange> changes, bool daemonReadsChanges)
    {
        if (changes.Count == 0)
        {
            return (daemonReadsChanges || !_config.HasChanges) && _config.TryAppend([]);
        }

        var line = JsonSerializer.SerializeToUtf8Bytes(changes, DaemonJson.Default.ListDnsChange);
        return daemonReadsChanges && _config.TryAppend([.. line, (byte)'\n']);
    }

    private void ReplaceConfig()
    {
        var config = _daemon?.ToConfig() ?? new DaemonConfig();
        config.Generation = Guid.NewGuid().ToString("N");
        _config.Replace([.. Serialize(config), (byte)'\n']);
    }

    private void SaveForRestart(OverlayPlan plan)
    {
        if (plan.Change?.Items is { } items && _snapshot.TryAppend(items.Count == 0 ? [] : SnapshotFormat.Batch(items)))
        {
            return;
        }

        _snapshot.Forget();
        Directory.CreateDirectory(files.Directory);
        var boot = plan.Daemon?.ForBoot() ?? new DaemonConfig();
        var saved = File.Exists(files.BootConfig) ? File.ReadAllBytes(files.BootConfig) : null;
        var isNeeded = boot.Networks.Count > 0 || saved is not null;
        if (isNeeded && !Serialize(boot).AsSpan().SequenceEqual(saved))
        {
            NetworkFiles.Replace(files.BootConfig, Serialize(boot));
        }

        _snapshot.Replace(SnapshotFormat.Batch(readState().Changes), isDurable: PhaseOf(plan) != DurablePhase);
        DurablePhase = PhaseOf(plan);
    }

    private void LogFailure(Action access)
    {
        try
        {
            access();
            _lastError = "";
        }
        catch (IOException e)
        {
            if (e.Message != _lastError)
            {
                LogFailure(logger, _lastError = e.Message);
            }
        }
    }

    [LoggerMessage(6306, LogLevel.Warning, "cannot keep the network state across restarts: {Reason}")]
    private static partial void LogFailure(ILogger logger, string reason);
}
