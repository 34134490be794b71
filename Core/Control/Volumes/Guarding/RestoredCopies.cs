using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Volumes;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Volumes;

/// <summary>What the leader does about volumes after the store has lost a part of its history (VOL-12). Pure.</summary>
public static class RestoredCopies
{
    // A node that is READY reports at once, or not at all.
    private static readonly TimeSpan ReportTimeout = TimeSpan.FromMinutes(1);

    /// <summary>
    /// Changes the cluster that begins a new history: no claimed volume is used until the nodes have reported.
    /// </summary>
    public static void BeginCensus(Cluster cluster, StoreView view)
    {
        if (view.All<VolumeCopy>().Any(copy => copy.Expected is not null))
        {
            cluster.VolumeCensus = view.Version;
        }
    }

    /// <summary>Whether every node that could have a newer copy has reported, or is DOWN.</summary>
    /// <param name="view">The cluster state, during a census.</param>
    /// <param name="waited">How long this leader has waited.</param>
    public static bool IsCensusOver(StoreView view, TimeSpan waited)
    {
        foreach (var session in view.All<NodeSession>().Where(s => s.VolumeCensus != view.Cluster?.VolumeCensus))
        {
            var node = view.Find<Node>(session.Id);
            var canReport = !TaskFacts.IsDown(node)
                && node.RunsSwarmd()
                && !node!.Description.RunsProcesses();
            if (canReport && (waited < ReportTimeout || !view.IsConnected(session.Id)))
            {
                return waited >= ReportTimeout + VolumeWait.Of(view.Cluster);
            }
        }

        return true;
    }

    /// <summary>
    /// The requests that switch a volume's claims to the copies that have superseded the claimed ones.
    /// </summary>
    public static List<LocalVolumeRequest> SwitchesOf(StoreView view, string volume)
    {
        var judge = new CopyJudge(view);
        var switches = new List<LocalVolumeRequest>();
        foreach (var claim in view.LocalVolumes.ClaimsOf(volume))
        {
            if (judge.FaultOf(claim)?.WinnerNodeId is { } winner && !switches.Exists(s => s.FromNodeId == claim.NodeId))
            {
                switches.Add(new LocalVolumeRequest { Volume = volume, FromNodeId = claim.NodeId, NodeId = winner });
            }
        }

        return switches;
    }
}
