using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Store;
using Severity = SwarmOrleans.Contracts.Problem.Types.Severity;

namespace SwarmOrleans.Control.Clusters;

/// <summary>What a manager without a leader can tell from its peers' answers and its own agent. Pure.</summary>
public static class QuorumProblems
{
    private static readonly TimeSpan ElectionDelay = TimeSpan.FromSeconds(5);

    /// <summary>The problem of a manager that knows no leader.</summary>
    /// <param name="view">Its last state.</param>
    /// <param name="managerId">The manager.</param>
    /// <param name="probes">One for each manager, itself included.</param>
    /// <param name="localTasks">How many tasks its own agent runs; null if that is unknown.</param>
    public static Symptom Of(StoreView view, string managerId, IReadOnlyList<ManagerProbe> probes, int? localTasks)
    {
        var self = view.NodeName(managerId);
        var running = localTasks switch
        {
            null => "What runs on the nodes is unknown",
            0 => $"No task runs on {self}, and what runs on other nodes is unknown",
            1 => $"1 task runs on {self}, and what runs on other nodes is unknown",
            _ => $"{localTasks} tasks run on {self}, and what runs on other nodes is unknown",
        };

        var witness = probes.FirstOrDefault(probe => HasLeader(view, probe, probes));
        return witness is null ? Lost(view, self, probes, running) : CutOff(view, self, witness, running);
    }

    /// <summary>The same for a manager that waits for its address, which is no reason to give the others up.</summary>
    public static Symptom WithoutAddress(Symptom symptom, string name, string address)
    {
        return symptom with
        {
            Cause = $"no interface of {name} has its address {address}; {symptom.Cause}",
            Candidates = [Remedy.Manual($"repair the network of {name}, so that it has {address} again")],
        };
    }

    // A follower names its leader for a moment after that one has stepped down.
    private static bool HasLeader(StoreView view, ManagerProbe witness, IReadOnlyList<ManagerProbe> probes)
    {
        var named = probes.FirstOrDefault(probe => view.Find<Manager>(probe.ManagerId)?.Addr == witness.Leader);
        return witness.Leader.Length > 0 && named is not { Error: null, Leader.Length: 0 };
    }

    private static Symptom CutOff(StoreView view, string self, ManagerProbe witness, string running)
    {
        var leaderId = view.All<Manager>().FirstOrDefault(manager => manager.Addr == witness.Leader)?.Id;
        var leader = leaderId is null ? witness.Leader : view.NodeName(leaderId);
        var other = view.NodeName(witness.ManagerId);
        var cause = $"manager {self} is cut off from the leader {leader}, so its state may be stale; "
            + $"the swarm has quorum, so ask {other}. {running}";
        var remedy = Remedy.Manual($"restore the connection between {self} and {leader}");
        return new Symptom(ProblemKinds.ManagerCutOff, Severity.Warning, ProblemObjects.Cluster, cause, remedy)
        {
            Delay = ElectionDelay,
        };
    }

    private static Symptom Lost(StoreView view, string self, IReadOnlyList<ManagerProbe> probes, string running)
    {
        var absent = probes.Where(probe => probe.Error is not null).ToList();
        var silent = absent.FindAll(probe => !probe.IsLocked);
        var names = absent.Select(probe => view.NodeName(probe.ManagerId) + (probe.IsLocked ? " (locked)" : ""));
        var reach = absent.Count > 0 ? $" and cannot reach {Join(names)}" : "";
        var doubt = 2 * silent.Count > probes.Count ? $", unless only {self} is cut off" : "";
        var cause = $"quorum is lost{doubt}: manager {self} has no leader{reach}. {running}. "
            + "Without quorum nothing is rescheduled, and other problems go unnoticed";
        var lost = Join(silent.Select(probe => view.NodeName(probe.ManagerId)));
        var locked = Join(absent.Except(silent).Select(probe => view.NodeName(probe.ManagerId)));
        var force = $"only if {lost} will never run again, run \"swarmctl cluster recover\" from your laptop, "
            + $"or restart swarmd on {self} with --force-new-cluster";
        if (view.Cluster?.GroupOrigin is not null)
        {
            force += " (if it has that flag already, first delete force-new-cluster.used in its state directory)";
        }

        Remedy[] remedies =
        [
            MachineRemedies.Unlock(locked).If(locked.Length > 0),
            Remedy.Manual($"start or reconnect {lost}").If(silent.Count > 0),
            Remedy.Manual("fix the disk or network error that the managers' swarmd logs name")
                .If(!PreventsElection(absent, probes)),
            Remedy.Manual(force)
                .Losing($"the changes that have not reached {self}")
                .If(PreventsElection(silent, probes)),
        ];
        return new Symptom(ProblemKinds.QuorumLost, Severity.Critical, ProblemObjects.Cluster, cause, remedies)
        {
            Delay = PreventsElection(absent, probes) ? TimeSpan.Zero : ElectionDelay,
        };
    }

    private static bool PreventsElection(List<ManagerProbe> missing, IReadOnlyList<ManagerProbe> all) =>
        missing.Count > 0 && 2 * missing.Count >= all.Count;

    private static string Join(IEnumerable<string> names) => string.Join(", ", names.Order(StringComparer.Ordinal));
}
