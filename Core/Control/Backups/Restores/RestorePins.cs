using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Constraints;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Placing;
using SwarmOrleans.Store;
using MovedPin = SwarmOrleans.Contracts.RestorePlan.Types.MovedPin;

namespace SwarmOrleans.Control.Backups;

/// <summary>Moves the constraints that tie services to a dead node. Pure.</summary>
internal static class RestorePins
{
    private const string IdKey = "node.id";

    private static readonly string[] PinningKeys =
        ["node.id", "node.hostname", "node.ip", "node.labels.", "engine.labels."];

    /// <summary>Whether it can name a single node.</summary>
    public static bool CanPin(PlacementConstraint constraint) => constraint.IsEqual
        && PinningKeys.Any(key => constraint.Key.StartsWith(key, StringComparison.OrdinalIgnoreCase));

    /// <summary>The changes that let a service follow a dead node's data.</summary>
    public static IEnumerable<MovedPin> Of(StoreView view, Service service, string lostId, Node target)
    {
        var lost = view.Find<Node>(lostId);
        var alive = view.All<Node>().Where(node => !TaskFacts.IsDown(node));

        // Only the ID of a removed node is known.
        var wasThere = view.LocalVolumes.ClaimsBy(service.Spec.Annotations.Name).Any(claim => claim.NodeId == lostId)
            || view.Tasks.OfService(service.Id).Any(task => task.NodeId == lostId);
        foreach (var text in service.Spec.Task.Placement?.Constraints ?? [])
        {
            var constraint = PlacementConstraint.Parse(text);
            var isById = constraint.Key.Equals(IdKey, StringComparison.OrdinalIgnoreCase);
            var namesLost = lost is null && !isById ? wasThere : constraint.Matches(lost ?? new Node { Id = lostId });
            if (CanPin(constraint) && namesLost && !alive.Any(constraint.Matches))
            {
                var next = isById ? $"{IdKey}=={target.Id}" : $"node.hostname=={target.Description.Hostname}";
                yield return new MovedPin { ServiceId = service.Id, Former = text, Next = next };
            }
        }
    }

    /// <summary>Why a service could not run on a node once these pins have moved; null if all can.</summary>
    public static string? ObstacleOn(StoreView view, string nodeId, IEnumerable<Service> users, List<MovedPin> pins)
    {
        foreach (var service in users.Where(service => !service.IsPerNode()))
        {
            var moved = service.Clone();
            foreach (var pin in pins.Where(pin => pin.ServiceId == service.Id))
            {
                Replace(moved.Spec.Task, pin);
            }

            if (new PredictedEligibility(moved, VolumeWarnings.InputOf(view)).ProblemOf(nodeId) is { } problem)
            {
                return $"{service.Spec.Annotations.Name} cannot run there: {problem}";
            }
        }

        return null;
    }

    public static IEnumerable<MovedPin> Reversed(IEnumerable<MovedPin> pins) =>
        pins.Select(pin => new MovedPin(pin) { Former = pin.Next, Next = pin.Former });

    /// <summary>The pins of other projects, which have no data, and so move although the restore has failed.</summary>
    public static List<MovedPin> KeptAfterFailure(RestoreDraft draft)
    {
        var hasFailed = draft.Outcome == RestoreProgress.Types.Outcome.Failed;
        var isUndo = draft.Rows[0].Progress.UndoesId.Length > 0;
        if (!hasFailed || isUndo || draft.Rows.Exists(row => !draft.View.IsConnected(row.TargetNodeId)))
        {
            return [];
        }

        var projects = draft.Rows.SelectMany(row => row.Progress.Projects).ToHashSet();
        var pins =
            from pin in draft.Plan.Pins
            let service = draft.View.Find<Service>(pin.ServiceId)
            where service is not null && service.Spec.Task.Container?.Mounts.Count is null or 0
            where !projects.Contains(ProblemObjects.StackOf(service))
            select pin;
        return [.. pins];
    }

    /// <summary>Moves those for good, and names them in the restore's error.</summary>
    public static void MoveAfterFailure(RestoreDraft draft)
    {
        var pins = KeptAfterFailure(draft);
        Move(draft, pins);
        Keep(draft, pins);
        foreach (var pin in pins)
        {
            var name = draft.View.Find<Service>(pin.ServiceId)!.Spec.Annotations.Name;
            draft.Rows[0].Error += $"; {name} has no data, so its constraint {pin.Former} is now {pin.Next}";
        }
    }

    public static void Replace(TaskSpec? spec, MovedPin pin)
    {
        var constraints = spec?.Placement?.Constraints;
        if (constraints?.IndexOf(pin.Former) is >= 0 and var index)
        {
            constraints[index] = pin.Next;
        }
    }

    /// <summary>
    /// The specs keep their versions: this is no update to roll out, and no reason to run a migration.
    /// </summary>
    public static void Move(RestoreDraft draft, IEnumerable<MovedPin> pins)
    {
        foreach (var pin in pins)
        {
            if (draft.View.Find<Service>(pin.ServiceId) is not { } stored)
            {
                continue;
            }

            var service = draft.Edit(stored);
            Replace(service.Spec.Task, pin);
            Replace(service.PreviousSpec?.Task, pin);
            var tasks = draft.View.Tasks.OfService(service.Id);
            foreach (var task in tasks.Where(task => task.Spec.Placement?.Constraints.Contains(pin.Former) == true))
            {
                if (task.HasEnded())
                {
                    Replace(draft.Edit(task).Spec, pin);
                }
                else if (task.NodeId.Length == 0)
                {
                    draft.Edit(task).DesiredState = TaskState.Remove;
                }
                else if (task.DesiredState < TaskState.Shutdown)
                {
                    draft.Edit(task).DesiredState = TaskState.Shutdown;
                }
            }
        }
    }

    /// <summary>Moves them in the releases and revisions that a rollback can return to.</summary>
    public static void KeepInHistory(StoreTransaction transaction, StoreView view, IEnumerable<MovedPin> pins)
    {
        var byService = pins.ToLookup(pin => pin.ServiceId);
        var stacks = byService.Select(own => ProblemObjects.StackOf(view.Find<Service>(own.Key))).Distinct();
        var releases = stacks.SelectMany(stack => view.ReleasesOf(stack));
        foreach (var stored in releases.Select(release => view.Find<ReleaseSpecs>(release.Id)).OfType<ReleaseSpecs>())
        {
            var next = stored.Clone();
            Write(stored, next, next.Services.Select(released => (released.ServiceId, released.Spec)));
        }

        foreach (var stored in byService.Select(own => view.Find<ServiceProgress>(own.Key)).OfType<ServiceProgress>())
        {
            var next = stored.Clone();
            Write(stored, next, next.Revisions.Select(revision => (next.Id, revision.Spec)));
        }

        void Write(IStoreObject stored, IStoreObject next, IEnumerable<(string ServiceId, ServiceSpec Spec)> specs)
        {
            foreach (var (serviceId, spec) in specs)
            {
                foreach (var pin in byService[serviceId])
                {
                    Replace(spec?.Task, pin);
                }
            }

            if (!next.Equals(stored))
            {
                transaction.Update(next);
            }
        }
    }

    /// <summary>Keeps the next deployment, and any rollback, from returning to the former node.</summary>
    public static void Keep(RestoreDraft draft, IReadOnlyList<MovedPin> pins)
    {
        var view = draft.View;
        KeepInHistory(draft.Writes, view, pins);
        var prefix = $"{IdKey}==";
        var moves =
            from pin in pins
            where pin.Former.StartsWith(prefix, StringComparison.Ordinal)
            let project = ProblemObjects.StackOf(view.Find<Service>(pin.ServiceId))
            select (Project: project, From: pin.Former[prefix.Length..], To: pin.Next[prefix.Length..]);
        foreach (var move in moves.Where(move => move.Project.Length > 0).DistinctBy(m => (m.Project, m.From)))
        {
            ProjectPins.Move(draft.Writes, view, move.From, move.To, move.Project);
        }
    }
}
