using System.Globalization;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.EngineApi.Json;
using SwarmOrleans.EngineApi.Mappings;

namespace SwarmOrleans.EngineApi.Events;

/// <summary>Turns changes of the store into events.</summary>
internal static class EventMapper
{
    /// <summary>The event for a change; null for one that clients are not told of.</summary>
    public static SwarmEvent? Of(WatchMessage.Types.Event change, DateTimeOffset now)
    {
        var (kind, id, meta) = Identify(change.Object);
        if (kind.Length == 0)
        {
            return null;
        }

        var attributes = new Dictionary<string, string> { ["name"] = NameOf(change.Object) };
        if (change.Action == WatchActionKind.WatchActionUpdate && change.OldObject is { } old)
        {
            AddChanges(attributes, old, change.Object);
        }

        return change.Action switch
        {
            WatchActionKind.WatchActionCreate => new SwarmEvent(kind, "create", id, attributes, Time(meta?.CreatedAt, now)),
            WatchActionKind.WatchActionUpdate => new SwarmEvent(kind, "update", id, attributes, Time(meta?.UpdatedAt, now)),
            WatchActionKind.WatchActionRemove => new SwarmEvent(kind, "remove", id, attributes, Time(null, now)),
            _ => null,
        };
    }

    private static (string Kind, string Id, Meta? Meta) Identify(StoreObject item) => item.ObjectCase switch
    {
        StoreObject.ObjectOneofCase.Service => ("service", item.Service.Id, item.Service.Meta),
        StoreObject.ObjectOneofCase.Node => ("node", item.Node.Id, item.Node.Meta),
        StoreObject.ObjectOneofCase.Network => ("network", item.Network.Id, item.Network.Meta),
        StoreObject.ObjectOneofCase.Secret => ("secret", item.Secret.Id, item.Secret.Meta),
        StoreObject.ObjectOneofCase.Config => ("config", item.Config.Id, item.Config.Meta),
        _ => ("", "", null),
    };

    private static string NameOf(StoreObject item) => item.ObjectCase switch
    {
        StoreObject.ObjectOneofCase.Service => item.Service.Spec.Annotations.Name,
        StoreObject.ObjectOneofCase.Node => item.Node.Spec?.Annotations?.Name is { Length: > 0 } name ? name : item.Node.Description?.Hostname ?? "",
        StoreObject.ObjectOneofCase.Network => item.Network.Spec.Annotations.Name,
        StoreObject.ObjectOneofCase.Secret => item.Secret.Spec.Annotations.Name,
        StoreObject.ObjectOneofCase.Config => item.Config.Spec.Annotations.Name,
        _ => "",
    };

    private static void AddChanges(Dictionary<string, string> attributes, StoreObject old, StoreObject next)
    {
        if (next.ObjectCase == StoreObject.ObjectOneofCase.Service)
        {
            Add(attributes, "image", ImageOf(old.Service), ImageOf(next.Service));
            Add(attributes, "replicas", ReplicasOf(old.Service), ReplicasOf(next.Service));
            Add(attributes, "updatestate", ServiceMappings.StateWord(old.Service.UpdateStatus), ServiceMappings.StateWord(next.Service.UpdateStatus));
        }
        else if (next.ObjectCase == StoreObject.ObjectOneofCase.Node)
        {
            Add(attributes, "availability", NodeMappings.AvailabilityWord(old.Node.Spec), NodeMappings.AvailabilityWord(next.Node.Spec));
            Add(attributes, "role", NodeMappings.Roles.Word(old.Node.Role).ToString(), NodeMappings.Roles.Word(next.Node.Role).ToString());
            Add(attributes, "state", NodeMappings.StateWord(old.Node.Status), NodeMappings.StateWord(next.Node.Status));
            Add(attributes, "leader", LeaderWord(old.Node), LeaderWord(next.Node));
            Add(attributes, "reachability", NodeMappings.ReachabilityWord(old.Node.ManagerStatus), NodeMappings.ReachabilityWord(next.Node.ManagerStatus));
        }
    }

    private static void Add(Dictionary<string, string> attributes, string name, string old, string next)
    {
        if (old == next)
        {
            return;
        }

        if (old.Length > 0)
        {
            attributes[$"{name}.old"] = old;
        }

        attributes[$"{name}.new"] = next;
    }

    private static string ImageOf(Service service) =>
        service.Spec.Task?.RuntimeCase == TaskSpec.RuntimeOneofCase.Container ? service.Spec.Task.Container.Image : "";

    private static string ReplicasOf(Service service) =>
        service.Spec.ModeCase == ServiceSpec.ModeOneofCase.Replicated ? service.Spec.Replicated.Replicas.ToString(CultureInfo.InvariantCulture) : "";

    private static string LeaderWord(Node node) => node.ManagerStatus is { } status ? status.Leader ? "true" : "false" : "";

    private static long Time(Timestamp? stored, DateTimeOffset now) => JsonValues.Nanoseconds(stored ?? Timestamp.FromDateTimeOffset(now));
}
