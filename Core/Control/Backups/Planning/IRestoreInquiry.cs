using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Backups;

/// <summary>Asks the target and the nodes for the facts of a plan.</summary>
public interface IRestoreInquiry
{
    /// <summary>Ends when each node has answered or is DOWN, or after two minutes.</summary>
    Task AwaitNodesAsync(IEnumerable<string> nodeIds, CancellationToken cancellationToken);

    /// <returns>An object of the type that the question names.</returns>
    Task<object> AnswerAsync(StoreView view, Question question, CancellationToken cancellationToken);
}
