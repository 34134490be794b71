using SwarmOrleans.Compose.Stacks;
using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Databases;
using SwarmOrleans.Control.Images;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Backups;

/// <summary>Reads and writes the part of a spec that has to fit a database's files. Pure.</summary>
internal static class ServerVersions
{
    private const string DataPrefix = $"{DatabaseKind.PostgresData}=";

    public static Mount? MountOf(ServiceSpec? spec, DatabaseUpgrade upgrade) =>
        spec?.Task?.Container?.Mounts.FirstOrDefault(mount => mount.Source == upgrade.MountSource);

    public static ServerVersion Of(ServiceSpec spec, Mount data, uint major) => new()
    {
        Image = spec.Task.Container.Image,
        PullPolicy = spec.Task.Container.PullPolicy,
        ImageLabel = spec.Annotations.Labels.GetValueOrDefault(StackNames.ImageLabel, ""),
        Platforms = { spec.Task.Placement?.Platforms.Clone() ?? [] },
        DataVariable = DatabaseSpecs.DataVariableOf(spec.Task.Container) ?? "",
        MountTarget = data.Target,
        Major = major,
    };

    /// <summary>Gives a spec that is not frozen the upgrade's next version, if it mounts the data.</summary>
    public static void Apply(StoreView view, ServiceSpec? spec, DatabaseUpgrade upgrade)
    {
        if (spec is null || MountOf(spec, upgrade) is not { } mount)
        {
            return;
        }

        var next = upgrade.Next;
        var container = spec.Task.Container;
        var refused = view.Find<ServiceProgress>(upgrade.ServiceId)?.RefusedSpec;
        var wanted = new ContainerSpec { Image = next.Image };
        var own = refused?.Task.Container.Image == next.Image ? CredentialScope.Inherited(refused, wanted) : null;
        container.PullOptions = own ?? CredentialScope.Inherited(spec, wanted);
        container.Image = next.Image;
        container.PullPolicy = next.PullPolicy;
        Move(spec, mount, next.MountTarget);
        SetDataVariable(container, next.DataVariable);
        spec.Task.Placement?.Platforms.Clear();
        if (next.Platforms.Count > 0)
        {
            (spec.Task.Placement ??= new Placement()).Platforms.AddRange(next.Platforms.Clone());
        }

        if (next.ImageLabel.Length > 0)
        {
            spec.Annotations.Labels[StackNames.ImageLabel] = next.ImageLabel;
        }

        if (spec.Task.Project is not null)
        {
            AnonymousVolumes.SetImageTargets(spec.Task, AnonymousVolumes.ImageTargetsOf(container));
        }
    }

    // The backup label may name the mount by its path.
    private static void Move(ServiceSpec spec, Mount mount, string target)
    {
        var labels = spec.Annotations.Labels;
        if (mount.Target != target && labels.TryGetValue(BackupNames.ModeLabel, out var modes))
        {
            labels[BackupNames.ModeLabel] = string.Join(',', modes.Split(',').Select(Moved));
        }

        mount.Target = target;

        string Moved(string entry) => entry.Split('=', StringSplitOptions.TrimEntries) is [var key, var mode]
            && LocalMounts.Normalize(key) == LocalMounts.Normalize(mount.Target)
                ? $"{target}={mode}"
                : entry;
    }

    private static void SetDataVariable(ContainerSpec container, string value)
    {
        if ((DatabaseSpecs.DataVariableOf(container) ?? "") == value)
        {
            return;
        }

        foreach (var old in container.Env.Where(v => v.StartsWith(DataPrefix, StringComparison.Ordinal)).ToList())
        {
            container.Env.Remove(old);
        }

        // A deployment sorts the variables, and would replace the task for another order.
        if (value.Length > 0)
        {
            var index = container.Env.TakeWhile(other => string.CompareOrdinal(other, DataPrefix) < 0).Count();
            container.Env.Insert(index, DataPrefix + value);
        }
    }
}
