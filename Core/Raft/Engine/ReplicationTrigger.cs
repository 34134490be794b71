using DotNext.Net.Cluster.Consensus.Raft;
using Microsoft.Extensions.Logging;

namespace SwarmOrleans.Raft.Engine;

/// <summary>Starts the next replication round immediately, instead of at the next heartbeat.</summary>
internal sealed partial class ReplicationTrigger(RaftCluster cluster, ILogger logger)
{
    private readonly SemaphoreSlim _wanted = new(0);

    /// <summary>Asks for a round; one is enough for all that ask together.</summary>
    public void Request()
    {
        if (_wanted.CurrentCount == 0)
        {
            _wanted.Release();
        }
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await _wanted.WaitAsync(cancellationToken);
            try
            {
                await cluster.ForceReplicationAsync(cancellationToken);
            }
            catch (Exception e) when (e is QuorumUnreachableException or InvalidOperationException or TimeoutException)
            {
                LogFailed(e.Message);
            }
        }
    }

    [LoggerMessage(2010, LogLevel.Debug, "cannot trigger immediate replication to followers: {Reason}")]
    private partial void LogFailed(string reason);
}
