using SwarmOrleans.Contracts;
using SwarmOrleans.Store;

namespace SwarmOrleans.Web.Events;

/// <summary>Describes store changes for the events page.</summary>
internal static class EventDescriptions
{
    /// <summary>The event; null when the change is none, as most are.</summary>
    public static SwarmEvent? Of(in StoreChange change)
    {
        // Others, tasks above all, change too often to be told one by one.
        if (change.Kind is not (ObjectKind.Service or ObjectKind.Node or ObjectKind.Network or ObjectKind.Secret or ObjectKind.Config))
        {
            return null;
        }

        var (old, next) = (change.Old, change.New);
        var words = change.Action switch
        {
            ChangeAction.Create => "was created",
            ChangeAction.Remove => "was removed",
            _ => string.Join(", ", Changes(old, next)),
        };
        if (words.Length == 0 || (next ?? old) is Node { Description: null })
        {
            return null;
        }

        var kind = change.Kind.ToString().ToLowerInvariant();
        var link = next is Service or Node ? $"/{kind}s/{change.Id}" : "";
        return new SwarmEvent((next ?? old)!.Meta?.UpdatedAt, kind, DisplayNames.Of((next ?? old)!), link, words);
    }

    private static IEnumerable<string> Changes(IStoreObject? old, IStoreObject? next) => (old, next) switch
    {
        (Service a, Service b) => OfService(a, b),
        (Node a, Node b) => OfNode(a, b),
        _ => [],
    };

    private static IEnumerable<string> OfService(Service old, Service next)
    {
        if (next.PendingDelete != old.PendingDelete)
        {
            yield return "is being removed";
        }

        var (before, after) = (old.Spec, next.Spec);
        if (before.Task?.Container?.Image != after.Task?.Container?.Image)
        {
            yield return $"image {before.Task?.Container?.Image} → {after.Task?.Container?.Image}";
        }
        else if (!Equals(before.Task, after.Task))
        {
            yield return "task template changed";
        }

        if (before.Replicated?.Replicas != after.Replicated?.Replicas)
        {
            yield return $"{before.Replicated?.Replicas} → {after.Replicated?.Replicas} tasks";
        }

        if (old.UpdateStatus?.State != next.UpdateStatus?.State && next.UpdateStatus is { Message.Length: > 0 } update)
        {
            yield return update.Message;
        }
    }

    private static IEnumerable<string> OfNode(Node old, Node next)
    {
        if (old.Description is null && next.Description is not null)
        {
            yield return "has joined";
        }

        if (old.Status?.State != next.Status?.State)
        {
            yield return $"is {next.Status?.State.ToString().ToLowerInvariant()}";
        }

        if (old.Spec?.Availability != next.Spec?.Availability)
        {
            yield return next.Spec?.Availability switch
            {
                NodeSpec.Types.Availability.Drain => "is being drained",
                NodeSpec.Types.Availability.Pause => "is paused",
                _ => "is active",
            };
        }

        if (old.Role != next.Role)
        {
            yield return $"is a {next.Role.ToString().ToLowerInvariant()} now";
        }
    }
}
