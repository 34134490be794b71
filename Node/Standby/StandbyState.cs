using SwarmOrleans.Security;
using SwarmOrleans.Silo.Restoring;

namespace SwarmOrleans.Daemon.Standby;

/// <summary>The state directory of a standby process while no node runs in it.</summary>
internal sealed class StandbyState(NodeOptions flags)
{
    public bool HasLog => Directory.Exists(StateDirectory.RaftDirectoryOf(flags.StateDirectory));

    public bool HasIdentity()
    {
        using var state = StateDirectory.Open(flags.StateDirectory);
        state.RollBackBootstrap();
        return state.HasIdentity || RestoredCluster.Adopt(state.Path);
    }

    /// <summary>False after an interrupted init, join or leave that left no identity: starting the node would create a new swarm.</summary>
    public bool CanResume()
    {
        try
        {
            return HasIdentity();
        }
        catch (Exception e) when (OperatorErrors.Includes(e))
        {
            // The node reports this error when it starts.
            return true;
        }
    }

    public Task EraseAsync() =>
        HasIdentity() ? LeaveCommand.LeaveAsync(flags.StateDirectory, force: true, flags.Executor, flags.Engine, CancellationToken.None) : Task.CompletedTask;
}
