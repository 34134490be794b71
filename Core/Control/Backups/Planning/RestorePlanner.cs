using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Backups;

/// <summary>
/// Gathers the facts of an order, has it planned, and stores the plan. Refusals are <see cref="UseCaseException"/>s.
/// </summary>
public sealed class RestorePlanner(
    ISwarmStore store, IRestoreInquiry inquiry, RestoreWrites writes, IIdSource ids, TimeProvider time)
{
    private const int MaxQuestionsAtOnce = 4;

    // An order takes about four. A part that is refused, or that lacks room, adds some for the later ones.
    private const int MaxRounds = 500;

    /// <summary>Stores an order's restores, unless it is a dry run. It is refused only if all its parts are.</summary>
    public async Task<VolumeRestoreList> StartAsync(RestoreOrder order, CancellationToken cancellationToken)
    {
        var plan = await PlanAsync(order, cancellationToken);
        var result = new VolumeRestoreList();
        var refused = plan.Refused.ToList();
        foreach (var (title, restore) in plan.Accepted)
        {
            try
            {
                var isDryRun = order is StartRestoreRequest { DryRun: true };
                result.Volumes.AddRange(isDryRun ? restore.Rows : await writes.BeginAsync(restore, cancellationToken));
            }
            catch (UseCaseException refusal)
            {
                refused.Add(new RefusedPart(title, refusal));
            }
        }

        result.Refusals.AddRange(refused.Select(part => $"{part.Title} is not restored: {part.Cause.Message}"));
        if (result.Volumes.Count > 0)
        {
            return result;
        }

        throw refused is [var only] ? only.Cause : UseCaseException.Precondition(string.Join("; ", result.Refusals));
    }

    /// <summary>
    /// Each round plans anew from the present view. The plan is that of the first round that lacks no fact.
    /// </summary>
    public async Task<OrderPlan> PlanAsync(RestoreOrder order, CancellationToken cancellationToken)
    {
        var first = await store.ViewAsync(cancellationToken);
        var wish = RestoreOrders.WishOf(first, order, time.GetUtcNow());
        await inquiry.AwaitNodesAsync(RestoreOrders.NodesOf(first, order), cancellationToken);
        var facts = PlanFacts.None;
        var drawn = new List<string>();
        for (var round = 0; round < MaxRounds; round++)
        {
            var view = store.Current;
            var input = new PlanInput(view, order, wish, facts, new RepeatedIds(ids, drawn), time.GetUtcNow());
            switch (RestorePlans.Of(input))
            {
                case OrderPlan plan:
                    return plan;
                case OpenQuestions open:
                    facts = await GatherAsync(view, facts, open, cancellationToken);
                    break;
            }
        }

        throw UseCaseException.Precondition("the swarm has kept changing while the restore was planned; try again");
    }

    private async Task<PlanFacts> GatherAsync(
        StoreView view, PlanFacts facts, OpenQuestions open, CancellationToken cancellationToken)
    {
        foreach (var questions in open.Questions.Chunk(MaxQuestionsAtOnce))
        {
            var answers = await Task.WhenAll(questions.Select(each => AskAsync(view, each, cancellationToken)));
            foreach (var (question, answer) in questions.Zip(answers))
            {
                facts = facts.With(question, answer);
            }
        }

        return facts;
    }

    // A failure is a fact too, and refuses only the parts that need the answer.
    private async Task<object> AskAsync(StoreView view, Question question, CancellationToken cancellationToken)
    {
        try
        {
            return await inquiry.AnswerAsync(view, question, cancellationToken);
        }
        catch (Exception e) when (e is UseCaseException or IOException or UnauthorizedAccessException
            or NodeStreamException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return e as UseCaseException ?? UseCaseException.Precondition(e.Message);
        }
    }

    // Gives each round the same IDs.
    private sealed class RepeatedIds(IIdSource source, List<string> drawn) : IIdSource
    {
        private int _next;

        public string NewId()
        {
            if (_next == drawn.Count)
            {
                drawn.Add(source.NewId());
            }

            return drawn[_next++];
        }
    }
}
