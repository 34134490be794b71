using Evidence = SwarmOrleans.Contracts.RequestVerdict.Types.Evidence;
using State = SwarmOrleans.Contracts.RequestVerdict.Types.State;

namespace SwarmOrleans.Orchestration.Releases;

/// <summary>Maps the evidence about a routed service and the elapsed time to an outcome (REL-14). Pure.</summary>
internal static class VerdictTable
{
    /// <summary>The outcome; null while the evidence may still change.</summary>
    /// <param name="evidence">What the tests and the requests show now.</param>
    /// <param name="age">How long the evidence has been of this kind.</param>
    /// <param name="isOverdue">There has been evidence of some kind for the whole progress deadline.</param>
    public static State? OutcomeOf(Evidence evidence, TimeSpan age, bool isOverdue)
    {
        var (patience, outcome) = evidence switch
        {
            Evidence.None => (TimeSpan.Zero, State.Passed),
            Evidence.Doubt => (TimeSpan.FromSeconds(20), State.Passed),
            Evidence.Errors => (TimeSpan.FromSeconds(20), State.Failed),
            Evidence.Outage => (OtherServices.OutageDetection, State.Failed),
            _ => (TimeSpan.MaxValue, State.Failed),
        };
        return age >= patience || isOverdue ? outcome : null;
    }
}
