using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Constraints;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;
using FormerNode = SwarmOrleans.Contracts.Recovery.Types.FormerNode;

namespace SwarmOrleans.Control.Backups;

/// <summary>Gives lost nodes successors, and moves the constraints that pin a service to one (BAK-9). Pure.</summary>
internal static class LostPins
{
    private const int MaxNotes = 200;

    /// <summary>The next write; null if there is none.</summary>
    public static StoreTransaction? Next(RecoveryState state) => Inherit(state) ?? Move(state);

    /// <summary>The constraints that one node of the backup satisfied, and no node that is here does.</summary>
    public static IEnumerable<(string Text, FormerNode Node)> Of(RecoveryState state, Service service)
    {
        foreach (var text in service.Spec.Task.Placement?.Constraints ?? [])
        {
            var constraint = PlacementConstraint.Parse(text);
            var connected = state.View.All<Node>().Where(node => state.View.IsConnected(node.Id));
            if (!RestorePins.CanPin(constraint) || connected.Any(constraint.Matches))
            {
                continue;
            }

            var former = state.Former.Values.Where(node => constraint.Matches(NodeOf(node))).Take(2).ToList();
            if (former.Count == 1 && !state.View.IsConnected(former[0].Id))
            {
                yield return (text, former[0]);
            }
        }
    }

    // A new node with a lost node's host name is its replacement.
    private static StoreTransaction? Inherit(RecoveryState state)
    {
        var orphans = state.Former.Values
            .Where(node => node.SuccessorId.Length == 0 && !state.View.IsConnected(node.Id))
            .ToLookup(node => node.Hostname, StringComparer.OrdinalIgnoreCase);
        var newcomers = state.View.All<Node>()
            .Where(node => !state.Former.ContainsKey(node.Id) && state.View.IsConnected(node.Id));
        foreach (var node in newcomers)
        {
            if (orphans[node.Description.Hostname].FirstOrDefault() is not { } former)
            {
                continue;
            }

            var heir = node.Clone();
            heir.Spec.Annotations ??= new Annotations();
            foreach (var (key, value) in former.Labels)
            {
                heir.Spec.Annotations.Labels.TryAdd(key, value);
            }

            return new StoreTransaction().Update(WithSuccessor(state.Row, former, node.Id)).Update(heir);
        }

        return null;
    }

    private static StoreTransaction? Move(RecoveryState state)
    {
        foreach (var service in state.View.All<Service>().Where(s => s.RecoveryHold.Length > 0 && !state.IsLeftOut(s)))
        {
            foreach (var (text, former) in Of(state, service))
            {
                var successor = state.View.IsConnected(former.SuccessorId)
                    ? state.View.Find<Node>(former.SuccessorId)
                    : null;
                if (successor is null && state.IsWaitOver && state.IsLost(former.Id))
                {
                    successor = Choose(state, service, former);
                }

                if (successor is not null)
                {
                    return Rewrite(state, service, text, former, successor);
                }
            }
        }

        return null;
    }

    private static Node? Choose(RecoveryState state, Service service, FormerNode former)
    {
        var view = state.View;
        var pins = Of(state, service).Select(pin => pin.Text).ToHashSet();
        var others = service.Spec.Task.Placement.Constraints.Except(pins).Select(PlacementConstraint.Parse).ToList();
        var withData = view.All<VolumeRestore>()
            .Where(restore => restore.SourceNodeId == former.Id)
            .Select(restore => SurvivingCopies.Of(view, restore)?.NodeId)
            .ToHashSet();
        return view.All<Node>()
            .Where(node => TaskFacts.IsOpen(node) && others.TrueForAll(constraint => constraint.Matches(node)))
            .OrderByDescending(node => withData.Contains(node.Id))
            .ThenBy(node => state.Row.Nodes.Count(other => other.SuccessorId == node.Id))
            .ThenBy(node => state.Former.ContainsKey(node.Id))
            .ThenBy(node => node.Id, StringComparer.Ordinal)
            .FirstOrDefault();
    }

    // The spec keeps its version: this is no update to roll out, or to roll back from.
    private static StoreTransaction Rewrite(
        RecoveryState state, Service service, string text, FormerNode former, Node successor)
    {
        var row = WithSuccessor(state.Row, former, successor.Id);
        var transaction = new StoreTransaction();
        var recorded = ProjectPins.RecordOf(state.View, service).NodeId;

        // Without its files, the project moves only when it is deployed from a node that has them.
        var movesProject = text == ProjectPins.ConstraintOf(former.Id)
            && (recorded == former.Id || recorded == successor.Id)
            && state.View.All<VolumeRestore>().Any(r => r.Bind is not null && r.SourceNodeId == former.Id);
        var replacement = movesProject
            ? ProjectPins.ConstraintOf(successor.Id)
            : $"node.hostname=={successor.Description.Hostname}";
        var moved = service.Clone();
        var pin = new RestorePlan.Types.MovedPin { ServiceId = service.Id, Former = text, Next = replacement };
        RestorePins.Replace(moved.Spec.Task, pin);
        RestorePins.Replace(moved.PreviousSpec?.Task, pin);
        RestorePins.KeepInHistory(transaction, state.View, [pin]);

        // A finished migration must not look outdated.
        var completed = state.View.Tasks.OfService(service.Id).Where(task => task.Observed() == TaskState.Complete);
        foreach (var task in completed.Select(task => task.Clone()))
        {
            RestorePins.Replace(task.Spec, pin);
            transaction.Update(task);
        }

        if (movesProject)
        {
            ProjectPins.Move(transaction, state.View, former.Id, successor.Id, ProblemObjects.StackOf(service));
        }
        else if (row.Notes.Count < MaxNotes)
        {
            row.Notes.Add(
                $"service {service.Spec.Annotations.Name}: constraint {text} is now {replacement}; "
                + "change your stack file too");
        }

        return transaction.Update(row).Update(moved);
    }

    private static Recovery WithSuccessor(Recovery row, FormerNode former, string successorId)
    {
        var next = row.Clone();
        next.Nodes.First(node => node.Id == former.Id).SuccessorId = successorId;
        return next;
    }

    private static Node NodeOf(FormerNode former) => new()
    {
        Id = former.Id,
        Spec = new NodeSpec { Annotations = new Annotations { Labels = { former.Labels } } },
        Status = new NodeStatus { Addr = former.Address },
        Description = new NodeDescription
        {
            Hostname = former.Hostname,
            Engine = new EngineDescription { Labels = { former.EngineLabels } },
        },
    };
}
