using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Images;
using SwarmOrleans.Control.Proposals;
using SwarmOrleans.Control.Volumes;
using Mark = SwarmOrleans.Contracts.StackOrder.Types.Mark;

namespace SwarmOrleans.Control.Releases;

/// <summary>A deployment does not undo a change that began later (ADM-2).</summary>
internal static class OrderRule
{
    private const int MaxRemovedServices = 1000;

    public static void Apply(Proposal proposal, Admitted admitted)
    {
        var stored = proposal.View.Find<StackOrder>(proposal.Stack);
        var beginning = proposal.Deployment?.Beginning ?? 0;
        if (beginning > 0)
        {
            RequireLatest(proposal, stored, beginning);
        }

        // Without a row, no deployment is under way.
        if (stored is null)
        {
            var first = new StackOrder { Id = proposal.Stack, FirstBeginning = proposal.View.Version + 1 };
            if (first.Id.Length > 0 && RemovedServices.Record(proposal, first) is { RemovedServices.Count: > 0 } row)
            {
                admitted.Transaction.Create(row);
            }

            return;
        }

        // Every later beginning is higher, because it has to write the row after this transaction.
        var next = Marked(proposal, stored, beginning > 0 ? beginning : proposal.View.Version + 1);
        next = StackEnvironments.Record(proposal, next);
        next = RemovedServices.Record(proposal, next);
        next = PulledTags.After(proposal.Deployment, next);
        if (!next.Equals(stored))
        {
            admitted.Transaction.Update(next);
        }
        else if (beginning > 0)
        {
            admitted.Transaction.RequireUnchanged(stored);
        }
    }

    private static void RequireLatest(Proposal proposal, StackOrder? order, ulong beginning)
    {
        if (order is null || beginning < order.FirstBeginning || beginning > order.Meta.Version.Index)
        {
            throw UseCaseException.Precondition(
                "beginning: the managers have no record of this deployment's beginning; deploy again");
        }

        var marks = order.Marks.ToDictionary(mark => mark.Service, StringComparer.Ordinal);
        foreach (var service in proposal.Changed.Where(HasEffect))
        {
            var isPruned = service.Stored is null && !order.RetainedServices.Contains(service.Name);
            Mark?[] rivals = [marks.GetValueOrDefault(service.Name), isPruned ? order.Pruned : null];
            if (Array.Find(rivals, mark => mark?.Beginning > beginning) is { } later)
            {
                var message = $"nothing was deployed: this deployment is superseded by {later.Change}, which began "
                    + $"later, and would undo it for service {service.Name}; to replace it all the same, deploy again";
                throw UseCaseException.Precondition(message).Because(ErrorReason.Superseded);
            }
        }
    }

    // Replacing tasks with equal ones undoes nothing, and nor do the credentials of another CI job.
    private static bool HasEffect(ProposedService service)
    {
        var change = service.ToChange();
        if (change.Action != StackChange.Types.Action.Update)
        {
            return true;
        }

        var next = change.NewSpec.Clone();
        next.Task.ForceUpdate = change.OldSpec.Task.ForceUpdate;
        return !next.Equals(change.OldSpec);
    }

    private static StackOrder Marked(Proposal proposal, StackOrder stored, ulong beginning)
    {
        if (proposal.Intent is ChangeIntent.Run or ChangeIntent.Scale)
        {
            return stored;
        }

        var next = stored.Clone();
        var own = new Mark { Beginning = beginning, Change = Describe(proposal) };
        var marks = next.Marks.ToDictionary(mark => mark.Service, StringComparer.Ordinal);
        foreach (var name in DecidedBy(proposal))
        {
            if ((marks.GetValueOrDefault(name)?.Beginning ?? 0) < beginning)
            {
                marks[name] = new Mark(own) { Service = name };
            }
        }

        if (proposal.Deployment is { Prune: true } request && (next.Pruned?.Beginning ?? 0) < beginning)
        {
            next.Pruned = own;
            next.RetainedServices.Clear();
            next.RetainedServices.AddRange(request.RetainedServices);
        }

        var removed = stored.Marks.Where(mark => proposal.View.FindByName<Service>(mark.Service) is null)
            .Select(mark => marks[mark.Service]);
        foreach (var mark in removed.OrderByDescending(mark => mark.Beginning).Skip(MaxRemovedServices).ToList())
        {
            marks.Remove(mark.Service);
            next.FirstBeginning = Math.Max(next.FirstBeginning, mark.Beginning);
        }

        next.Marks.Clear();
        next.Marks.AddRange(marks.Values.OrderBy(mark => mark.Service, StringComparer.Ordinal));
        return next;
    }

    // A deployment that finds a service as it should be has decided on it too, as when a commit is reverted.
    private static IEnumerable<string> DecidedBy(Proposal proposal)
    {
        var changed = proposal.Changed.Where(HasEffect).Select(service => service.Name);
        return proposal.Deployment is { } request
            ? changed.Union(request.Services.Select(spec => spec.Annotations.Name).Except(request.ImpliedServices))
            : changed;
    }

    private static string Describe(Proposal proposal)
    {
        var change = proposal.Intent switch
        {
            ChangeIntent.Rollback => "a rollback",
            ChangeIntent.Remove => "a removal",
            ChangeIntent.Update => "an update",
            _ => "a deployment",
        };
        return proposal.User.Length > 0 ? $"{change} from user {proposal.User}" : change;
    }
}
