using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Databases;
using SwarmOrleans.Orchestration.Objects;

namespace SwarmOrleans.Orchestration.Volumes;

/// <summary>A rollback changes a service's program and settings, and leaves it on its data (VOL-32). Pure.</summary>
internal static class KeptMounts
{
    private const string DataVariable = $"{DatabaseKind.PostgresData}=";

    /// <summary>Why a rollback cannot leave the service on its data; null if it can.</summary>
    public static string? ObstacleOf(ServiceSpec earlier, ServiceSpec present, IEnumerable<Mount> withData)
    {
        if (earlier.Task?.Container is not { } container || present.Task.Container is not { } now)
        {
            return null;
        }

        var left = DataMounts.Of(earlier.Task).FirstOrDefault(mount => IsMissingFrom(now, mount));
        var added = left is null ? null : withData.FirstOrDefault(mount => IsMissingFrom(container, mount));
        return added is null
            ? null
            : $"the earlier version would use the data that was left in {left!.Target}, and not the present data in "
                + $"{added.Target}; deploy that version with the present volume at {left.Target}";

        static bool IsMissingFrom(ContainerSpec other, Mount mount) => !Mounts(other, mount)
            && other.Mounts.All(each => DataMounts.TargetOf(each) != DataMounts.TargetOf(mount));
    }

    /// <param name="earlier">The spec that the rollback restores, which is modified.</param>
    /// <param name="present">The service's spec now.</param>
    /// <param name="withData">Those of its mounts that hold data.</param>
    /// <returns>What the service keeps, for its user; empty if the earlier spec stays as it is.</returns>
    public static string Apply(ServiceSpec earlier, ServiceSpec present, IEnumerable<Mount> withData)
    {
        if (earlier.Task?.Container is not { } container)
        {
            return "";
        }

        var mounts = withData.ToList();
        var server = present.Task.Container;
        var directory = mounts.Count > 0 ? DataDirectories.Of(server, container) : null;
        var holder = directory is null ? null : DatabaseSpecs.HolderOf(server.Mounts, directory);
        var movesDatabase = holder is not null && mounts.Contains(holder)
            && DataDirectories.Locate(server, directory!) != DataDirectories.Locate(container, server);

        // The earlier version may expect the same files at another path.
        var kept = mounts.FindAll(mount => !Mounts(container, mount) || (movesDatabase && mount == holder));
        foreach (var mount in kept)
        {
            Replace(container, mount);
        }

        if (kept.Exists(AnonymousVolumes.IsAnonymous))
        {
            KeepAnonymousNames(earlier.Task, present.Task.Project);
        }

        if (movesDatabase)
        {
            KeepDataVariable(container, server);
        }

        UpdateOrders.Choose(earlier);
        return kept.Count == 0
            ? ""
            : $"stays on its present data in {string.Join(", ", kept.Select(mount => mount.Target))}; "
                + "to return to the earlier data, deploy the earlier mounts";
    }

    // The next deployment derives the names from these counters.
    private static void KeepAnonymousNames(TaskSpec earlier, ProjectService? present)
    {
        if (earlier.Project is not { } project || present is null)
        {
            return;
        }

        project.VolumeRenewals = present.VolumeRenewals;
        project.Returns = present.Returns;
        foreach (var mount in earlier.Container.Mounts.Where(AnonymousVolumes.IsAnonymous))
        {
            mount.Source = AnonymousVolumes.SourceOf(mount.Target, project);
        }
    }

    private static bool Mounts(ContainerSpec container, Mount mount) =>
        container.Mounts.Any(other => DataDirectories.SourceOf(other) == DataDirectories.SourceOf(mount));

    private static void Replace(ContainerSpec container, Mount mount)
    {
        var index = container.Mounts.ToList().FindIndex(old => DataMounts.TargetOf(old) == DataMounts.TargetOf(mount));
        if (index < 0)
        {
            container.Mounts.Add(mount.Clone());
        }
        else
        {
            container.Mounts[index] = mount.Clone();
        }
    }

    private static void KeepDataVariable(ContainerSpec container, ContainerSpec present)
    {
        if (DatabaseSpecs.DataVariableOf(container) != DatabaseSpecs.DataVariableOf(present))
        {
            var others = container.Env.Where(variable => !IsDataVariable(variable)).ToList();
            container.Env.Clear();
            container.Env.AddRange(others.Concat(present.Env.Where(IsDataVariable)));
        }
    }

    private static bool IsDataVariable(string variable) => variable.StartsWith(DataVariable, StringComparison.Ordinal);
}
