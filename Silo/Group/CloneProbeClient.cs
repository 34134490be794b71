using Grpc.Core;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Silo.Group;

/// <summary>Asks other managers who is still running.</summary>
internal sealed class CloneProbeClient(PeerChannels peers, TimeProvider time)
{
    private static readonly TimeSpan ManagerTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan RelayTime = TimeSpan.FromMilliseconds(500);

    public async Task<AgentLiveness> ProbeAgentAsync(
        string manager, ProbeAgentRequest request, CancellationToken cancellationToken)
    {
        try
        {
            var options = Within(request.Timeout.ToTimeSpan() + RelayTime, cancellationToken);
            return (await ClientOf(manager).ProbeAgentAsync(request, options)).Liveness;
        }
        catch (RpcException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return AgentLiveness.Unknown;
        }
    }

    /// <summary>The manager that runs at host:port; null if none answers.</summary>
    public async Task<ProbeManagerResponse?> ProbeManagerAsync(string address, CancellationToken cancellationToken)
    {
        try
        {
            var options = Within(ManagerTimeout, cancellationToken);
            return await ClientOf(address).ProbeManagerAsync(new ProbeManagerRequest(), options);
        }
        catch (RpcException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return null;
        }
    }

    private CloneProbes.CloneProbesClient ClientOf(string address) => new(peers.To(address));

    private CallOptions Within(TimeSpan timeout, CancellationToken cancellationToken) =>
        new(deadline: time.GetUtcNow().UtcDateTime + timeout, cancellationToken: cancellationToken);
}
