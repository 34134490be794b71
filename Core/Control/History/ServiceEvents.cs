using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Orchestration.Releases;
using Kind = SwarmOrleans.Contracts.TimelineEvent.Types.Kind;
using Outcome = SwarmOrleans.Contracts.Release.Types.Outcome;

namespace SwarmOrleans.Control.History;

/// <summary>Changes of services, and releases. They quote no value that may be secret. Pure.</summary>
public static class ServiceEvents
{
    public static IEnumerable<TimelineEvent> Of(Service? old, Service service, Timestamp time)
    {
        if (service.PendingDelete)
        {
            return old?.PendingDelete == true ? [] : [Removal(service, time)];
        }

        var text = old is null ? $"{service.KindAndName()} was created" : string.Join(", ", Changes(old, service));
        if (text.Length == 0)
        {
            return [];
        }

        return [Change(service, time, text)];
    }

    public static TimelineEvent Removal(Service service, Timestamp time) =>
        Change(service, time, "the service was removed");

    public static IEnumerable<TimelineEvent> Of(Release? old, Release release, Timestamp time)
    {
        var title = $"release {release.Number} of {release.Stack} by {release.User}";
        if (old is null)
        {
            var rollback = release.RollbackTo > 0 ? $", as a rollback to release {release.RollbackTo}" : "";
            var commit = CommitTexts.ClauseOf(release);
            var start = Of(release, time, $"{title} started{rollback}{commit}", release.Message);
            start.User = release.User;
            yield return start;
        }

        if (release.Outcome != (old?.Outcome ?? Outcome.Running))
        {
            var outcome = release.Outcome switch
            {
                Outcome.Succeeded => "succeeded",
                Outcome.RolledBack => $"was rolled back{KeptChanges.ClauseOf(release)}",
                Outcome.Superseded => "was superseded",
                _ => "failed",
            };
            var end = Of(release, time, $"{title} {outcome}", ReleaseRemarks.Of(release));
            end.IsFailure = release.Outcome is Outcome.Failed or Outcome.RolledBack;
            yield return end;
        }
    }

    private static TimelineEvent Change(Service service, Timestamp time, string text)
    {
        var happened = TimelineEvents.New(Kind.Change, time, text).Of(service.Id, service.Spec.Annotations);
        happened.Owner = service.Owner;
        return happened;
    }

    private static TimelineEvent Of(Release release, Timestamp time, string text, string detail)
    {
        var happened = TimelineEvents.New(Kind.Release, time, detail.Length > 0 ? $"{text}: {detail}" : text);
        happened.Stack = release.Stack;
        happened.Services.AddRange(release.Services.Select(s => new EventSubject { Id = s.ServiceId, Name = s.Name }));
        return happened;
    }

    private static IEnumerable<string> Changes(Service old, Service next)
    {
        if (next.Command is { } command && command.Sequence != old.Command?.Sequence)
        {
            yield return $"the service was told to {command.Action.ToString().ToLowerInvariant()}";
        }

        var before = old.Spec;
        var after = next.Spec;
        if (before.Equals(after))
        {
            yield break;
        }

        var isScaled = before.Replicated?.Replicas != after.Replicated?.Replicas;
        if (isScaled)
        {
            yield return $"{before.Replicated?.Replicas} → {after.Replicated?.Replicas} tasks";
        }

        if (before.Task?.Container?.Image != after.Task?.Container?.Image)
        {
            yield return $"image {before.Task?.Container?.Image} → {after.Task?.Container?.Image}";
        }
        else if (!Equals(before.Task, after.Task))
        {
            yield return "task template changed";
        }
        else if (!isScaled)
        {
            yield return "settings changed";
        }
    }
}
