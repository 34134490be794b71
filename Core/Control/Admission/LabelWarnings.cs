using SwarmOrleans.Compose.Grammars;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Admission;

/// <summary>Warns of setting labels that have no effect. Pure.</summary>
public static class LabelWarnings
{
    private const string Prefix = SettingLabels.Prefix;

    // compose up puts this on containers itself.
    private const string SourcesChanged = Prefix + "sources-changed";

    /// <summary>The warnings for one service. A deployer's new service will have <paramref name="owner"/>.</summary>
    public static IEnumerable<string> Of(StoreView view, ServiceSpec spec, string owner = "")
    {
        return Misplaced(spec).Concat(OfBackups(view, spec, owner))
            .Select(text => $"service {spec.Annotations.Name}: {text}");
    }

    private static IEnumerable<string> Misplaced(ServiceSpec spec)
    {
        foreach (var key in spec.Annotations.Labels.Keys.Where(IsMeantAsSetting).Except(ServiceSettings.Keys))
        {
            if (!RouteOptionSyntax.IsHeaderLabel(key))
            {
                yield return $"label {key} is no setting and has no effect{HintOf(key)}";
            }
            else if (spec.Routes.Count == 0)
            {
                yield return $"label {key} has no effect without a route";
            }
        }

        var container = spec.Task?.Container;
        var onVolumes = (container?.Mounts ?? []).SelectMany(mount => mount.VolumeOptions?.Labels.Keys ?? []);
        var others = (container?.Labels.Keys ?? [])
            .Where(key => !key.StartsWith(SourcesChanged, StringComparison.Ordinal))
            .Select(key => (Key: key, Place: "container"))
            .Concat(onVolumes.Except([AnonymousVolumes.Label, ShippedArchive.SourceLabel])
                .Select(key => (Key: key, Place: "volume")));
        foreach (var (key, place) in others.Where(label => IsMeantAsSetting(label.Key)))
        {
            yield return $"label {key} has no effect on a {place}; "
                + $"settings are service labels, under deploy.labels in a Compose file{HintOf(key)}";
        }
    }

    private static IEnumerable<string> OfBackups(StoreView view, ServiceSpec spec, string owner)
    {
        const string Label = BackupNames.ModeLabel;
        if (!spec.Annotations.Labels.Keys.Any(BackupNames.Labels.Contains))
        {
            yield break;
        }

        foreach (var key in BackupLabels.UnmatchedKeysOf(spec))
        {
            yield return $"label {Label}: {key} is none of its data mounts, "
                + "so it has no effect unless the image declares a volume there";
        }

        foreach (var warning in DumpWarnings.Of(view, spec))
        {
            yield return warning;
        }

        var lacksDump = BackupLabels.ValueOf(spec, BackupNames.CommandLabel).Length > 0
            && BackupLabels.MountsOf(spec).All(mount => BackupLabels.ModeOf(spec, mount) != BackupMode.Command);
        if (lacksDump && BindMounts.Of(spec).FirstOrDefault(mount => !mount.Readonly) is { } bind)
        {
            yield return $"label {Label}: a dump stands for a bind mount only if the label names it, "
                + $"as in \"{bind.Target}=command\"";
        }

        var service = view.FindByName<Service>(spec.Annotations.Name) ?? new Service { Owner = owner };
        foreach (var volume in BackupLabels.VolumesOf(spec).Select(mount => mount.Source).Distinct())
        {
            if (MountUser.IsGuestOf(view, service, volume))
            {
                yield return $"its backup labels do not apply to volume {volume}, which its stack does not own";
            }
        }
    }

    // Such as swarmorlean.backup, Swarm-Orleans.backup and swarmorleans_backup.
    private static bool IsMeantAsSetting(string key)
    {
        var name = Prefix.TrimEnd('.');
        return key.StartsWith(name, StringComparison.OrdinalIgnoreCase)
            || (Spelling.Nearest(key.Split('.')[0], [name]) is not null && HintOf(key).Length > 0);
    }

    private static string HintOf(string key) =>
        Spelling.Nearest(key, ServiceSettings.Keys) is { } known && known != key ? $"; did you mean {known}?" : "";
}
