using Grpc.Core;
using Grpc.Net.Client;
using SwarmOrleans.Contracts;
using SwarmOrleans.Security;
using ControlRpc = SwarmOrleans.Contracts.Control;

namespace SwarmOrleans.Daemon;

/// <summary>Asks the managers for a stopped node's role, since its certificate may predate a demotion.</summary>
internal static class RoleQuery
{
    // The first call of a process takes seconds on a busy machine.
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan DemotionTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    /// <summary>False when another manager says that the node has been demoted or removed; a demotion that is under way is waited for.</summary>
    public static async Task<bool> IsManagerAsync(StateDirectory state, NodeIdentity identity, TimeProvider time, CancellationToken cancellationToken)
    {
        var security = new SecurityConfig(identity) { Paths = ManagerPaths.Load(state, [], time) };
        var managers = RemoteManagers.Load(state.ManagersFile).Where(m => m.NodeId != identity.Self.NodeId).Select(m => m.Address).ToList();
        var begin = time.GetTimestamp();
        while (true)
        {
            var answers = await Task.WhenAll(managers.Select(m => AskAsync(m, security, time, cancellationToken)));
            if (answers.Contains(Answer.Worker))
            {
                return false;
            }

            if (!answers.Contains(Answer.Demoting) || time.GetElapsedTime(begin) > DemotionTimeout)
            {
                return true;
            }

            await time.DelayAsync(Pause, cancellationToken);
        }
    }

    private static async Task<Answer> AskAsync(string address, SecurityConfig security, TimeProvider time, CancellationToken cancellationToken)
    {
        using var channel = GrpcChannel.ForAddress(
            $"https://{address}", new GrpcChannelOptions { HttpHandler = security.CreateHandler(), DisposeHttpClient = true });
        try
        {
            var answer = await new ControlRpc.ControlClient(channel).GetNodeAsync(
                new GetNodeRequest { NodeId = security.Current.Self.NodeId },
                deadline: time.GetUtcNow().UtcDateTime + CallTimeout,
                cancellationToken: cancellationToken);
            return answer.Node.Spec.DesiredRole == NodeRole.Worker ? Answer.Demoting : Answer.None;
        }
        catch (RpcException e) when (!cancellationToken.IsCancellationRequested)
        {
            // Only managers may ask.
            return e.StatusCode == StatusCode.PermissionDenied ? Answer.Worker : Answer.None;
        }
    }

    private enum Answer
    {
        None,
        Demoting,
        Worker,
    }
}
