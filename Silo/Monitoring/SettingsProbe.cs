using SwarmOrleans.Control.Access;
using SwarmOrleans.Control.Clusters;
using SwarmOrleans.Control.Images;
using SwarmOrleans.Control.Networks;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Control.Routes;
using SwarmOrleans.Control.Takeover;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Monitoring;

/// <summary>Assesses the cluster's settings, ports and volumes, and the certificates of routes.</summary>
internal sealed class SettingsProbe(ISwarmStore store, TimeProvider time) : IProblemProbe
{
    public TimeSpan Interval => TimeSpan.FromSeconds(10);

    public bool IsQuick => true;

    public Task<IReadOnlyList<Symptom>> ProbeAsync(CancellationToken cancellationToken)
    {
        var view = store.Current;
        var now = time.GetUtcNow();
        return Task.FromResult<IReadOnlyList<Symptom>>(
            [
                .. ClusterProblems.Of(view, now),
                .. CredentialProblems.Of(view.Cluster, now),
                .. TrafficProblems.Of(view),
            .. GossipFault.Of(view),
                .. PortProblems.Of(view),
            .. MovedTags.ProblemsOf(view),
                .. ClusterVolumeProblems.Of(view),
                .. RouteProblems.OfSettings(view, now),
            ]);
    }
}
