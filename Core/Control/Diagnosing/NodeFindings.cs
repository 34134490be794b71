using SwarmOrleans.Contracts;
using Outcome = SwarmOrleans.Contracts.NodeExamination.Types.Outcome;

namespace SwarmOrleans.Control;

/// <summary>What is wrong with nodes, from what they have found when they examined themselves.</summary>
/// <param name="findings">Takes it.</param>
/// <param name="managers">The examinations of managers: what is wrong with them is no fault of nodes.</param>
internal sealed class NodeFindings(FindingList findings, IReadOnlyList<Examination> managers)
{
    private const int MaxNamed = 3;

    private readonly HashSet<string> _unreachable = [.. managers.SelectMany(m => m.Ways).Where(w => w.Problem.Length > 0).Select(w => w.NodeId)];

    /// <summary>Adds all of it.</summary>
    public void Add(IReadOnlyList<NodeExamination> nodes)
    {
        foreach (var node in nodes)
        {
            AddOutcome(node);
            AddDisk(findings, node.NodeId, node.Hostname, node.DiskFlush?.ToTimeSpan(), node.DiskProblem, "tasks wait for that");
            if (node.EngineProblem.Length > 0)
            {
                findings.Add(node.NodeId, node.Hostname, $"its container engine does not answer: {node.EngineProblem}", "see the engine's own log there, and start it again: no task of the node can start or stop meanwhile");
            }

            AddSession(node);
            AddOverlay(node);
            foreach (var way in node.Managers.Where(w => w.Problem.Length > 0 && !_unreachable.Contains(w.NodeId)))
            {
                findings.Add(
                    node.NodeId, node.Hostname, $"it does not reach manager {way.Hostname} at {way.Addr}: {way.Problem}", $"let TCP port {PortOf(way)} through the firewalls between both: when its own manager fails, the node needs another");
            }
        }

        AddLinks(nodes);
    }

    /// <summary>Adds what is wrong with the disk of a manager or of another node.</summary>
    public static void AddDisk(FindingList findings, string nodeId, string hostname, TimeSpan? flush, string problem, string consequence)
    {
        if (problem.Length > 0)
        {
            findings.Add(nodeId, hostname, $"its disk stores nothing: {problem}", "make room on the disk of the state directory, or replace it");
        }

        if (flush > Findings.MaxDiskFlush)
        {
            findings.Add(nodeId, hostname, $"its disk takes {FindingList.Seconds(flush.Value)} to store 4 KiB, and {consequence}", "put the state directory on a faster disk, or one that others use less");
        }
    }

    /// <summary>The port of a way.</summary>
    public static string PortOf(Way way) => way.Addr[(way.Addr.LastIndexOf(':') + 1)..];

    private void AddOutcome(NodeExamination node)
    {
        if (node.Outcome == Outcome.Silent)
        {
            findings.Add(node.NodeId, node.Hostname, "it has a session, but has not examined itself in time", "see the log of swarmd there; its machine may have too much to do");
        }
        else if (node.Outcome == Outcome.OlderVersion)
        {
            findings.Add(node.NodeId, node.Hostname, "it is not examined: older version", "finish the upgrade: the node's version of swarmd cannot examine itself");
        }
    }

    private void AddOverlay(NodeExamination node)
    {
        if (node.OverlayProblem.Length > 0)
        {
            findings.Add(node.NodeId, node.Hostname, $"overlay networking does not work: {node.OverlayProblem}", "fix the cause on the node; swarmd keeps retrying");
        }

        if (node.UsesMacvlan)
        {
            findings.Add(node.NodeId, node.Hostname, "not converted: its containers still use the macvlan networks of an earlier release", "drain the node, stop its standalone containers on overlay networks, then activate it again");
        }

        foreach (var check in node.TaskChecks.Where(c => c.DnsProblem.Length > 0))
        {
            findings.Add(node.NodeId, node.Hostname, $"DNS fails in task {check.TaskId} on network {check.Network}: {check.DnsProblem}", "check the log of the network daemon on the node, or replace the task with service update --force");
        }

        foreach (var check in node.TaskChecks.Where(c => c.PeerProblem.Length > 0))
        {
            findings.Add(node.NodeId, node.Hostname, $"task {check.TaskId} cannot reach its peers on network {check.Network}: {check.PeerProblem}", "allow the data path port between the nodes, and the next port for an encrypted network; or replace the task with service update --force");
        }
    }

    private void AddSession(NodeExamination node)
    {
        if (node.Session is not { } way)
        {
            return;
        }

        if (way.LosesLongRequests)
        {
            findings.Add(node.NodeId, node.Hostname, $"its short requests reach {way.Hostname}, and long ones are lost on the way", Findings.MtuRemedy);
        }

        // If any manager has the node's time, its own manager's clock is wrong, which is that one's finding.
        var behind = way.ClockAhead?.ToTimeSpan() ?? TimeSpan.Zero;
        var others = managers.FirstOrDefault(m => m.NodeId == way.NodeId)?.Ways.Where(w => w.ClockAhead is not null).Select(w => behind + w.ClockAhead.ToTimeSpan()) ?? [];
        if (others.Append(behind).All(b => b.Duration() > Findings.MaxClockDifference))
        {
            findings.Add(node.NodeId, node.Hostname, Findings.ClockText(-behind, way.Hostname), Findings.ClockRemedy);
        }
    }

    // Only between nodes that both have a router: the others need none now.
    private void AddLinks(IReadOnlyList<NodeExamination> nodes)
    {
        var carriers = nodes.Where(n => n.CarriesNetworks).ToDictionary(n => n.NodeId);
        var links = carriers.Values.SelectMany(n => n.Links.Where(l => carriers.ContainsKey(l.NodeId)).Select(l => (From: n.NodeId, Way: l))).ToList();
        var ports = new Dictionary<string, string>();
        foreach (var (from, way) in links)
        {
            ports.TryAdd(way.NodeId, PortOf(way));
            ports.TryAdd(from, PortOf(way));
        }

        foreach (var (id, others) in LinkFaults.Of(links.Where(l => l.Way.Problem.Length > 0).Select(l => (l.From, l.Way.NodeId))))
        {
            findings.Add(id, carriers[id].Hostname, $"packets of networks do not pass between it and {Names(others)}", $"let UDP port {ports[id]} through the firewalls between these nodes, and from nobody else");
        }

        foreach (var (id, others) in LinkFaults.Of(links.Where(l => l.Way.LosesLongRequests).Select(l => (l.From, l.Way.NodeId))))
        {
            findings.Add(id, carriers[id].Hostname, $"packets of networks that have their full size are lost between it and {Names(others)}, and short ones pass", Findings.MtuRemedy);
        }

        string Names(IReadOnlyList<string> ids)
        {
            var names = string.Join(", ", ids.Take(MaxNamed).Select(i => carriers[i].Hostname));
            return ids.Count > MaxNamed ? $"{names} and {ids.Count - MaxNamed} others" : names;
        }
    }
}
