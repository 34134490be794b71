using SwarmOrleans.Contracts;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Backups;

/// <summary>Lets <c>backup enable</c> keep every setting that it is not given (BAK-44). Pure.</summary>
internal static class KeptSettings
{
    /// <summary>The settings to store.</summary>
    public static BackupSettings SettingsOf(StoreView view, EnableBackupsRequest request)
    {
        var settings = RetentionGuard.Resolve(view, request).Clone();
        var present = view.Find<BackupTarget>(BackupTarget.RowId)?.Settings;
        if (!settings.HasBindMounts)
        {
            settings.BindMounts = present.CoversBindMounts();
        }

        if (present is null)
        {
            return settings;
        }

        if (present.Continuous && !settings.HasContinuous)
        {
            settings.Continuous = true;
        }

        var omitted = request.Omitted ?? new OmittedSettings();
        settings.Schedule = (omitted.Schedule ? present : settings).Schedule;
        settings.TimeZone = (omitted.TimeZone ? present : settings).TimeZone;
        settings.CheckSchedule = (omitted.CheckSchedule ? present : settings).CheckSchedule;
        settings.PauseLimit = (omitted.PauseLimit ? present : settings).PauseLimit;
        return settings;
    }

    /// <summary>The access to store. Stored credentials are never sent to another target.</summary>
    public static TargetAccess AccessOf(StoreView view, TargetAccess given)
    {
        if (view.Find<BackupTarget>(BackupTarget.RowId)?.Access is not { } present || present.Url != given.Url)
        {
            return given;
        }

        return new TargetAccess
        {
            Url = given.Url,
            Environment = { given.Environment.Count > 0 ? given.Environment : present.Environment },
            SshKey = given.SshKey.Length > 0 ? given.SshKey : present.SshKey,
            KnownHosts = given.KnownHosts.Length > 0 ? given.KnownHosts : present.KnownHosts,
            CaCertificate = given.CaCertificate.Length > 0 ? given.CaCertificate : present.CaCertificate,
        };
    }
}
