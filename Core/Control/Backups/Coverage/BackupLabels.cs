using SwarmOrleans.Compose.Grammars;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;

namespace SwarmOrleans.Control.Backups;

/// <summary>Reads and checks the labels by which a service chooses how its volumes are backed up. Pure.</summary>
internal static class BackupLabels
{
    private const string Modes = "pause, live, stop, command, postgres, mariadb, mysql or off";

    /// <summary>The mode of one of the service's mounts. A label from before it was checked counts as none.</summary>
    public static BackupMode ModeOf(ServiceSpec spec, Mount mount)
    {
        var mode = BackupMode.Pause;
        foreach (var (key, word) in EntriesOf(spec))
        {
            if (Parse(word) is not { } given)
            {
                continue;
            }

            if (key.Length > 0 && Names(spec, key, mount))
            {
                return given;
            }

            if (key.Length == 0 && (given != BackupMode.Command || IsDumpedByDefault(spec, word, mount)))
            {
                mode = given;
            }
        }

        return mode;
    }

    /// <summary>Whether the label gives this mount a mode of its own.</summary>
    public static bool IsNamed(ServiceSpec spec, Mount mount) =>
        EntriesOf(spec).Any(entry => entry.Key.Length > 0
            ? Names(spec, entry.Key, mount)
            : DumpPreset.Named(entry.Word)?.DataMountOf(spec)?.Target == mount.Target);

    /// <summary>Null if the service has none.</summary>
    public static DumpPreset? PresetOf(ServiceSpec? spec) => spec is null
        ? null
        : EntriesOf(spec).Select(entry => DumpPreset.Named(entry.Word)).FirstOrDefault(preset => preset is not null);

    /// <summary>Whether the service has turned trial restores on or off; null if it has done neither.</summary>
    public static bool? TrialOf(ServiceSpec? spec) => SwitchOf(spec, BackupNames.TrialLabel);

    /// <summary>Null unless the label is true or false.</summary>
    public static bool? SwitchOf(ServiceSpec? spec, string label) => ValueOf(spec, label).ToUpperInvariant() switch
    {
        "TRUE" or "ON" => true,
        "FALSE" or "OFF" => false,
        _ => null,
    };

    /// <summary>The volumes and paths in the label that are none of the service's mounts.</summary>
    public static IEnumerable<string> UnmatchedKeysOf(ServiceSpec spec) => EntriesOf(spec)
        .Select(entry => entry.Key)
        .Where(key => key.Length > 0 && !MountsOf(spec).Any(mount => Names(spec, key, mount)));

    /// <summary>The mounts that hold data: local volumes, bind mounts and cluster volumes.</summary>
    public static IEnumerable<Mount> MountsOf(ServiceSpec spec) => VolumesOf(spec)
        .Concat(BindMounts.Of(spec))
        .Concat((spec.Task?.Container?.Mounts ?? []).Where(mount => mount.Type == Mount.Types.Type.Cluster));

    /// <summary>Empty if the service lacks the label.</summary>
    public static string ValueOf(ServiceSpec? spec, string label) =>
        spec?.Annotations.Labels.GetValueOrDefault(label) ?? "";

    /// <summary>Null if the service has no valid limit of its own.</summary>
    public static TimeSpan? PauseLimitOf(ServiceSpec spec)
    {
        var text = ValueOf(spec, BackupNames.PauseLimitLabel);
        try
        {
            return text.Length == 0 ? null : Durations.Parse(BackupNames.PauseLimitLabel, text).ToTimeSpan();
        }
        catch (InvalidValueException)
        {
            return null;
        }
    }

    /// <summary>The named local volumes that a service mounts.</summary>
    public static IEnumerable<Mount> VolumesOf(ServiceSpec spec) =>
        (spec.Task?.Container?.Mounts ?? []).Where(m => m.Type == Mount.Types.Type.Volume && LocalMounts.IsLocal(m));

    /// <exception cref="UseCaseException">A label is invalid, or would have no effect.</exception>
    public static void Validate(ServiceSpec spec)
    {
        var labels = spec.Annotations.Labels;
        var keys = new HashSet<string>();
        foreach (var (key, word) in EntriesOf(spec))
        {
            if (Parse(word) is null)
            {
                throw Invalid(BackupNames.ModeLabel, $"\"{word}\" must be {Modes}");
            }

            if (!keys.Add(key))
            {
                throw Invalid(BackupNames.ModeLabel, "it has two modes for the same volumes");
            }

            // A project's anonymous volumes can be added later, from its image.
            var mayBeDeclared = key.StartsWith('/') && spec.Task.Project is not null;
            if (!mayBeDeclared && UnmatchedKeysOf(spec).Contains(key))
            {
                throw Invalid(
                    BackupNames.ModeLabel,
                    $"the service mounts no local volume \"{key}\"; name a volume, a mount's path in the container, "
                    + "or the absolute source of a bind mount that is no socket or system path");
            }
        }

        if (labels.TryGetValue(BackupNames.ScheduleLabel, out var cron) && BackupTimes.ErrorOf(cron, "") is { } error)
        {
            throw Invalid(BackupNames.ScheduleLabel, error);
        }

        if (labels.ContainsKey(BackupNames.PauseLimitLabel) && !BackupTimes.IsPauseLimit(PauseLimitOf(spec)))
        {
            throw Invalid(BackupNames.PauseLimitLabel, BackupTimes.PauseLimitRule);
        }

        if (labels.ContainsKey(BackupNames.TrialLabel) && TrialOf(spec) is null)
        {
            throw Invalid(BackupNames.TrialLabel, "must be true or false");
        }

        ValidateCommands(spec);
        DumpLabels.Validate(spec);
        BackupLimits.Validate(spec, [.. EntriesOf(spec).Select(entry => Parse(entry.Word))]);
    }

    private static void ValidateCommands(ServiceSpec spec)
    {
        var words = EntriesOf(spec)
            .Select(entry => entry.Word)
            .Where(word => Parse(word) == BackupMode.Command)
            .Distinct(StringComparer.OrdinalIgnoreCase)
            .ToList();
        if (words.Count > 1)
        {
            throw Invalid(BackupNames.ModeLabel, $"a service has one kind of dump; choose {words[0]} or {words[1]}");
        }

        var usesCommand = words.Count > 0 && PresetOf(spec) is null;
        foreach (var label in (string[])[BackupNames.CommandLabel, BackupNames.RestoreCommandLabel])
        {
            if (usesCommand && string.IsNullOrWhiteSpace(ValueOf(spec, label)))
            {
                throw Invalid(label, $"is required with {BackupNames.ModeLabel}=command");
            }

            if (!usesCommand && spec.Annotations.Labels.ContainsKey(label))
            {
                throw Invalid(label, $"needs {BackupNames.ModeLabel}=command");
            }
        }

        var dumped = MountsOf(spec)
            .Where(mount => !mount.Readonly && !AnonymousVolumes.IsAnonymous(mount))
            .Where(mount => ModeOf(spec, mount) == BackupMode.Command)
            .Select(mount => mount.Source)
            .Distinct()
            .ToList();
        if (dumped.Count > 1)
        {
            throw Invalid(
                BackupNames.ModeLabel, $"a dump stands for one volume; name it, as in \"{dumped[0]}={words[0]}\"");
        }
    }

    private static bool IsDumpedByDefault(ServiceSpec spec, string word, Mount mount)
    {
        if (DumpPreset.Named(word)?.DataMountOf(spec) is { } data)
        {
            return data.Target == mount.Target;
        }

        // An image can declare volumes beside the one that the dump stands for, and a bind mount may be anything.
        var isDeclared = AnonymousVolumes.IsAnonymous(mount)
            && VolumesOf(spec).Any(other => !AnonymousVolumes.IsAnonymous(other));
        return !isDeclared && mount.Type == Mount.Types.Type.Volume;
    }

    private static IEnumerable<(string Key, string Word)> EntriesOf(ServiceSpec spec)
    {
        if (!spec.Annotations.Labels.TryGetValue(BackupNames.ModeLabel, out var value))
        {
            yield break;
        }

        foreach (var entry in value.Split(',', StringSplitOptions.TrimEntries))
        {
            var equals = entry.LastIndexOf('=');
            yield return (entry[..Math.Max(equals, 0)].Trim(), entry[(equals + 1)..].Trim());
        }
    }

    private static bool Names(ServiceSpec spec, string key, Mount mount) =>
        LocalMounts.Normalize(key) == LocalMounts.Normalize(mount.Source)
        || $"{ValueOf(spec, StackLabels.Stack)}_{key}" == mount.Source
        || (key.StartsWith('/') && LocalMounts.Normalize(key) == LocalMounts.Normalize(mount.Target));

    private static BackupMode? Parse(string word) => word.ToUpperInvariant() switch
    {
        "PAUSE" => BackupMode.Pause,
        "LIVE" => BackupMode.Live,
        "STOP" => BackupMode.Stop,
        "COMMAND" => BackupMode.Command,
        "OFF" => BackupMode.Off,
        _ when DumpPreset.Named(word) is not null => BackupMode.Command,
        _ => null,
    };

    private static UseCaseException Invalid(string label, string rule) =>
        UseCaseException.Invalid($"label {label}: {rule}");
}
