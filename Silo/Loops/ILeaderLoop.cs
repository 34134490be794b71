namespace SwarmOrleans.Silo.Loops;

/// <summary>A control loop that runs on the Raft leader and follows the change feed.</summary>
public interface ILeaderLoop
{
    /// <summary>Runs for one leadership, until cancelled. Whatever it commits must be bound to <paramref name="term"/>.</summary>
    Task RunAsync(long term, CancellationToken cancellationToken);
}
