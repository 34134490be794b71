using SwarmOrleans.Contracts;
using Outcome = SwarmOrleans.Contracts.NodeExamination.Types.Outcome;

namespace SwarmOrleans.Control;

/// <summary>Derives findings from the nodes' diagnostic reports.</summary>
/// <param name="findings">Receives the findings.</param>
/// <param name="managers">Manager reports, so that a manager's fault is not attributed to its nodes.</param>
internal sealed class NodeFindings(FindingList findings, IReadOnlyList<Examination> managers)
{
    private const int MaxNamed = 3;

    private readonly HashSet<string> _unreachable = [.. managers.SelectMany(m => m.Ways).Where(w => w.Problem.Length > 0).Select(w => w.NodeId)];

    /// <summary>Adds the findings for all nodes.</summary>
    public void Add(IReadOnlyList<NodeExamination> nodes)
    {
        foreach (var node in nodes)
        {
            AddOutcome(node);
            AddDisk(findings, node.NodeId, node.Hostname, node.DiskFlush?.ToTimeSpan(), node.DiskProblem, "tasks");
            if (node.EngineProblem.Length > 0)
            {
                findings.Add(node.NodeId, node.Hostname, $"container engine is not responding: {node.EngineProblem}", "check the engine's log and restart it: until then, no task on the node can start or stop");
            }

            AddSession(node);
            AddOverlay(node);
            foreach (var path in node.Managers.Where(w => w.Problem.Length > 0 && !_unreachable.Contains(w.NodeId)))
            {
                findings.Add(
                    node.NodeId, node.Hostname, $"cannot reach manager {path.Hostname} at {path.Addr}: {path.Problem}", $"allow TCP port {PortOf(path)} from the node to every manager, so that it can fail over");
            }
        }

        AddLinks(nodes);
    }

    /// <summary>Adds the disk findings for a manager or worker.</summary>
    public static void AddDisk(FindingList findings, string nodeId, string hostname, TimeSpan? flush, string problem, string delayedWork)
    {
        if (problem.Length > 0)
        {
            findings.Add(nodeId, hostname, $"cannot write to the state directory: {problem}", "free disk space, or replace the disk");
        }

        if (flush > Findings.MaxDiskFlush)
        {
            findings.Add(nodeId, hostname, $"slow disk: fsync takes {FindingList.Seconds(flush.Value)} for 4 KiB, which delays {delayedWork}", "move the state directory to a faster or less busy disk");
        }
    }

    /// <summary>The destination port of a path.</summary>
    public static string PortOf(Way path) => path.Addr[(path.Addr.LastIndexOf(':') + 1)..];

    private void AddOutcome(NodeExamination node)
    {
        if (node.Outcome == Outcome.Silent)
        {
            findings.Add(node.NodeId, node.Hostname, "node is connected, but its diagnostic checks timed out", "check the node's swarmd log; the host may be overloaded");
        }
        else if (node.Outcome == Outcome.OlderVersion)
        {
            findings.Add(node.NodeId, node.Hostname, "not checked: older version", "finish the upgrade: the node's version of swarmd does not support diagnostic checks");
        }
    }

    private void AddOverlay(NodeExamination node)
    {
        if (node.OverlayProblem.Length > 0)
        {
            findings.Add(node.NodeId, node.Hostname, $"overlay networking does not work: {node.OverlayProblem}", "fix the cause on the node; swarmd keeps retrying");
        }

        if (node.LacksOutboundNat)
        {
            findings.Add(
                node.NodeId,
                node.Hostname,
                "no outbound NAT: its tasks cannot reach hosts outside the swarm",
                "if a firewall flush has deleted Docker's rules, drain the node and restart Docker");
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
        if (node.Session is not { } path)
        {
            return;
        }

        if (path.LosesLongRequests)
        {
            findings.Add(node.NodeId, node.Hostname, $"large requests to {path.Hostname} are dropped, but small ones arrive", Findings.MtuRemedy);
        }

        // If the node's clock agrees with any manager, the skew is its session manager's and is reported there.
        var behind = path.ClockAhead?.ToTimeSpan() ?? TimeSpan.Zero;
        var others = managers.FirstOrDefault(m => m.NodeId == path.NodeId)?.Ways.Where(w => w.ClockAhead is not null).Select(w => behind + w.ClockAhead.ToTimeSpan()) ?? [];
        if (others.Append(behind).All(b => b.Duration() > Findings.MaxClockDifference))
        {
            findings.Add(node.NodeId, node.Hostname, Findings.ClockText(-behind, path.Hostname), Findings.ClockRemedy);
        }
    }

    // Only between nodes that both have a router: the others need none now.
    private void AddLinks(IReadOnlyList<NodeExamination> nodes)
    {
        var overlayNodes = nodes.Where(n => n.CarriesNetworks).ToDictionary(n => n.NodeId);
        var links = overlayNodes.Values.SelectMany(n => n.Links.Where(l => overlayNodes.ContainsKey(l.NodeId)).Select(l => (From: n.NodeId, Path: l))).ToList();
        var ports = new Dictionary<string, string>();
        foreach (var (from, path) in links)
        {
            ports.TryAdd(path.NodeId, PortOf(path));
            ports.TryAdd(from, PortOf(path));
        }

        foreach (var (id, others) in LinkFaults.Of(links.Where(l => l.Path.Problem.Length > 0).Select(l => (l.From, l.Path.NodeId))))
        {
            findings.Add(id, overlayNodes[id].Hostname, $"overlay (VXLAN) traffic is blocked between this node and {Names(others)}", $"allow UDP port {ports[id]} between these nodes, but not from outside the swarm");
        }

        foreach (var (id, others) in LinkFaults.Of(links.Where(l => l.Path.LosesLongRequests).Select(l => (l.From, l.Path.NodeId))))
        {
            findings.Add(id, overlayNodes[id].Hostname, $"full-size overlay (VXLAN) packets are dropped between this node and {Names(others)}, but small ones arrive", Findings.MtuRemedy);
        }

        string Names(IReadOnlyList<string> ids)
        {
            var names = string.Join(", ", ids.Take(MaxNamed).Select(i => overlayNodes[i].Hostname));
            return ids.Count > MaxNamed ? $"{names} and {ids.Count - MaxNamed} others" : names;
        }
    }
}
