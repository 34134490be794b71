using SwarmOrleans.Compose.Shipping;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Volumes;

/// <summary>The node and the directory that <c>compose up</c> has bound a project's files from. Pure.</summary>
public static class ProjectPins
{
    private const string Prefix = "node.id==";

    /// <summary>The constraint by which <c>compose up</c> keeps a service on a node.</summary>
    public static string ConstraintOf(string nodeId) => Prefix + nodeId;

    /// <summary>Moves the node that the project's next deployment pins its services to.</summary>
    public static void Move(
        StoreTransaction transaction, StoreView view, string fromNodeId, string toNodeId, string project)
    {
        var config = ConfigOf(view, project);
        var record = new MountRecord(config?.Spec.Annotations.Labels);
        if (config is not null && record.NodeId == fromNodeId)
        {
            record.NodeId = toNodeId;
            transaction.Update(new Config(config) { Spec = record.ToSpec(project) });
        }
    }

    /// <summary>Null if the service has no such constraint.</summary>
    internal static string? NodeOf(Service service) => service.ActiveSpec().Task.Placement?.Constraints
        .FirstOrDefault(text => text.StartsWith(Prefix, StringComparison.Ordinal))?[Prefix.Length..].Trim();

    /// <summary>
    /// Null if the service's project binds none of its files. A deployer can write the record, so the directory only
    /// selects among the mounts of a spec, and is never read or written itself.
    /// </summary>
    internal static string? DirectoryOf(StoreView view, Service service) =>
        RecordOf(view, service).Directory is { } directory ? LocalMounts.Normalize(directory) : null;

    internal static MountRecord RecordOf(StoreView view, Service service) =>
        new(ConfigOf(view, ProblemObjects.StackOf(service))?.Spec.Annotations.Labels);

    private static Config? ConfigOf(StoreView view, string project) =>
        project.Length == 0 ? null : view.FindByName<Config>(MountRecord.NameOf(project));
}
