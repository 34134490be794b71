using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Backups;

/// <summary>The restores of an order, and why its other parts are refused.</summary>
public sealed record OrderPlan(IReadOnlyList<PlannedPart> Accepted, IReadOnlyList<RefusedPart> Refused)
{
    /// <summary>The restore of an order that has one part.</summary>
    /// <exception cref="UseCaseException">It is refused.</exception>
    public PlannedRestore OnlyRestore()
    {
        if (Refused is [var refused])
        {
            throw refused.Cause;
        }

        return Accepted[0].Restore;
    }
}

/// <summary>A restore, with the title of what it restores.</summary>
public sealed record PlannedPart(string Title, PlannedRestore Restore);

/// <summary>A part of an order that is not restored.</summary>
/// <param name="Title">What it would restore.</param>
/// <param name="Cause">For the user.</param>
/// <param name="HasNoBackup">None of its volumes has a backup.</param>
public sealed record RefusedPart(string Title, UseCaseException Cause, bool HasNoBackup = false);

/// <summary>All that a plan is made from.</summary>
/// <param name="View">The only view of the store that it sees.</param>
/// <param name="Order">What is to be restored.</param>
/// <param name="Wish">Which backups the order means; null if it takes none.</param>
/// <param name="Facts">The answers so far.</param>
/// <param name="Ids">For new rows.</param>
/// <param name="Now">The time.</param>
internal sealed record PlanInput(
    StoreView View, RestoreOrder Order, RestoreWish? Wish, PlanFacts Facts, IIdSource Ids, DateTimeOffset Now);

/// <summary>The plan of an order, or the facts that it still needs.</summary>
internal union PlanOutcome(OrderPlan, OpenQuestions);

/// <summary>Plans an order from one view of the store and from the facts that are known (BAK-134). Pure.</summary>
internal static class RestorePlans
{
    /// <exception cref="UseCaseException">The order is refused as a whole.</exception>
    public static PlanOutcome Of(PlanInput input)
    {
        var (view, order, _, facts, ids, now) = input;
        if (facts.OpenAmong(RestoreOrders.QuestionsOf(view, order)) is { } first)
        {
            return first;
        }

        var parts = RestoreOrders.PartsOf(view, order, facts, ids, now);
        var sequence = new PartSequence(input) { HasOnePart = parts.Count == 1 };
        var accepted = new List<PlannedPart>();
        var refused = new List<RefusedPart>();
        var open = new List<Question>();
        foreach (var part in parts)
        {
            switch (sequence.Plan(part))
            {
                case PlannedRestore restore:
                    accepted.Add(new PlannedPart(part.Title, restore));
                    break;
                case RefusedPart refusal:
                    refused.Add(refusal);
                    break;
                case OpenQuestions questions:
                    open.AddRange(questions.Questions);
                    break;
            }
        }

        if (open.Count > 0)
        {
            return new OpenQuestions([.. open.DistinctBy(question => question.Key)]);
        }

        if (accepted.Count > 0)
        {
            sequence.RequireKnownIds();
        }

        var lost = LostMachinesOf(view, accepted);
        if (facts.OpenAmong(lost.Select(machine => (Question)machine)) is { } probes)
        {
            return probes;
        }

        foreach (var machine in lost)
        {
            RequireSilent(view.NodeName(machine.NodeId), facts.AnswerTo<ProbeMachineResponse>(machine));
        }

        return new OrderPlan(accepted, refused);
    }

    // A recovery has waited for the machines that may have survived.
    private static List<MachineQuestion> LostMachinesOf(StoreView view, List<PlannedPart> parts) =>
    [
        .. parts.SelectMany(part => part.Restore.Rows)
            .Where(row => row is { Progress.IsSourceLost: true, IsRecovery: false })
            .Where(row => view.Find<Node>(row.SourceNodeId) is not null)
            .Select(row => new MachineQuestion(row.SourceNodeId))
            .Distinct(),
    ];

    private static void RequireSilent(string node, ProbeMachineResponse probe)
    {
        if (probe.ReachedBy is [var witness, ..])
        {
            throw UseCaseException.Precondition(
                $"{node} is DOWN, but its machine still answers {witness}, and its containers may "
                + "take writes that the restored data would lack; start its swarmd, or power it off");
        }
    }
}
