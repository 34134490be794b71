using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;
using Kind = SwarmOrleans.Contracts.TimelineEvent.Types.Kind;

namespace SwarmOrleans.Control.History;

/// <summary>The events that a change of the store stands for. Pure, and the same on every manager.</summary>
public static class StoreEvents
{
    /// <summary>Whether it creates or removes a network, a secret or a config. Those may come in thousands.</summary>
    public static bool IsMinor(in StoreChange change) =>
        change.Kind is ObjectKind.Network or ObjectKind.Secret or ObjectKind.Config
        && change.Action != ChangeAction.Update;

    /// <summary>The last exit of each container that restarts in place.</summary>
    public static List<TimelineEvent> LastExits(StoreView view, Timestamp now) =>
        [.. view.All<SwarmTask>().Select(task => TaskEvents.LastExitOf(task, view, now)).OfType<TimelineEvent>()];

    /// <summary>Most changes have none.</summary>
    public static IEnumerable<TimelineEvent> Of(in StoreChange change, StoreView view, Timestamp now)
    {
        var isTold = change.Kind is ObjectKind.Task or ObjectKind.Service or ObjectKind.Node or ObjectKind.Release
            or ObjectKind.BackupRecord or ObjectKind.VolumeRestore;
        if (!isTold && !IsMinor(change))
        {
            return [];
        }

        var old = change.Old;
        var next = change.New;
        var time = next?.Meta?.UpdatedAt ?? now;
        return next switch
        {
            _ when IsMinor(change) => [OfMinor((next ?? old)!, change.Action, time)],
            SwarmTask task when old is SwarmTask before => TaskEvents.Of(before, task, view, time),
            Service service => ServiceEvents.Of(old as Service, service, time),
            Release release => ServiceEvents.Of(old as Release, release, time),
            Node node => NodeEvents.Of(old as Node, node, time),
            BackupRecord record => BackupEvents.Of(old as BackupRecord, record, view, time),
            VolumeRestore restore => BackupEvents.Of(old as VolumeRestore, restore, view, time),
            null when old is Node node => [TimelineEvents.New(Kind.Change, time, NodeEvents.Removed).On(node)],
            null when old is Service { PendingDelete: false } service => [ServiceEvents.Removal(service, time)],
            _ => [],
        };
    }

    private static TimelineEvent OfMinor(IStoreObject item, ChangeAction action, Timestamp time)
    {
        var verb = action == ChangeAction.Create ? "created" : "removed";
        var happened = TimelineEvents.New(Kind.Change, time, $"{item.KindAndName()} was {verb}");
        happened.Stack = Ownership.AnnotationsOf(item)?.Labels.GetValueOrDefault(StackLabels.Stack) ?? "";
        return happened;
    }
}
