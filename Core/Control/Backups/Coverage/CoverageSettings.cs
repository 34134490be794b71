using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Backups;

/// <summary>Decides whether a swarm backs up bind mounts, and streams WAL. Pure.</summary>
internal static class CoverageSettings
{
    /// <summary>The settings to store. A swarm that has backups keeps its choice unless the request has one.</summary>
    public static BackupSettings Resolve(StoreView view, BackupSettings requested)
    {
        var usual = view.Find<BackupTarget>(BackupTarget.RowId)?.Settings.BindMounts ?? true;
        var settings = requested.HasBindMounts ? requested : new BackupSettings(requested) { BindMounts = usual };
        var wasContinuous = view.Find<BackupTarget>(BackupTarget.RowId) is { Settings.Continuous: true };
        return wasContinuous && !settings.HasContinuous ? new BackupSettings(settings) { Continuous = true } : settings;
    }
}
