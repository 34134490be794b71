using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Databases;
using SwarmOrleans.Orchestration.Objects;

namespace SwarmOrleans.Orchestration.Volumes;

/// <summary>A rollback changes a service's program and settings, and leaves it on its data (VOL-32). Pure.</summary>
internal static class KeptMounts
{
    private const string DataVariable = $"{DatabaseKind.PostgresData}=";

    /// <param name="earlier">The spec that the rollback restores, which is modified.</param>
    /// <param name="present">The service's spec now.</param>
    /// <param name="withData">Those of its mounts that hold data.</param>
    public static void Apply(ServiceSpec earlier, ServiceSpec present, IEnumerable<Mount> withData)
    {
        if (earlier.Task?.Container is not { } container)
        {
            return;
        }

        var mounts = withData.ToList();
        var server = present.Task.Container;
        var directory = mounts.Count > 0 ? DataDirectories.Of(server, container) : null;
        var holder = directory is null ? null : DatabaseSpecs.HolderOf(server.Mounts, directory);
        var movesDatabase = holder is not null && mounts.Contains(holder)
            && DataDirectories.Locate(server, directory!) != DataDirectories.Locate(container, server);

        // The earlier version may expect the same files at another path.
        foreach (var mount in mounts.Where(mount => !Mounts(container, mount) || (movesDatabase && mount == holder)))
        {
            Replace(container, mount);
        }

        if (movesDatabase)
        {
            KeepDataVariable(container, server);
        }

        UpdateOrders.Choose(earlier);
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
