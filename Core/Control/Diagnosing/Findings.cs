using System.Globalization;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Control;

/// <summary>Derives findings from the diagnostic reports of managers and nodes. Pure.</summary>
public sealed class Findings
{
    /// <summary>More clock skew makes log timestamps and certificate validity periods unreliable.</summary>
    internal static readonly TimeSpan MaxClockDifference = TimeSpan.FromSeconds(1);

    /// <summary>Every write waits for the disks of a quorum.</summary>
    internal static readonly TimeSpan MaxDiskFlush = TimeSpan.FromMilliseconds(100);

    /// <summary>A certificate is renewed at half of its lifetime; if less than this fraction remains, renewal is failing.</summary>
    private const double MinRemainingLifetime = 0.1;

    internal const string MtuRemedy = "set both interfaces to the path MTU, or allow ICMP so that path MTU discovery works";
    internal const string ClockRemedy = "enable NTP on both nodes: timedatectl set-ntp true";

    private readonly FindingList _all = new();

    private Findings()
    {
    }

    /// <summary>All findings, those about managers first.</summary>
    /// <param name="managers">Reports of the managers that responded.</param>
    /// <param name="reports">Reports of the nodes.</param>
    /// <param name="nodes">All nodes of the swarm.</param>
    /// <param name="now">The time.</param>
    public static IReadOnlyList<Finding> Of(IReadOnlyList<Examination> managers, IReadOnlyList<NodeExamination> reports, IEnumerable<Node> nodes, DateTimeOffset now)
    {
        ArgumentNullException.ThrowIfNull(managers);
        ArgumentNullException.ThrowIfNull(reports);
        ArgumentNullException.ThrowIfNull(nodes);
        var findings = new Findings();
        foreach (var manager in managers)
        {
            findings.AddConnectivity(manager);
            NodeFindings.AddDisk(findings._all, manager.NodeId, manager.Hostname, manager.DiskFlush?.ToTimeSpan(), manager.DiskProblem, "Raft writes");
        }

        new NodeFindings(findings._all, managers).Add(reports);
        findings.AddDifferences(managers, reports);
        var expiries = reports.Where(e => e.CertificateExpiry is not null).ToDictionary(e => e.NodeId, e => e.CertificateExpiry.ToDateTimeOffset());
        foreach (var manager in managers.Where(m => m.CertificateExpiry is not null))
        {
            expiries[manager.NodeId] = manager.CertificateExpiry.ToDateTimeOffset();
        }

        foreach (var node in nodes.OrderBy(n => n.Id, StringComparer.Ordinal))
        {
            findings.AddNode(node, expiries.TryGetValue(node.Id, out var expiry) ? expiry : null, now);
        }

        return findings._all.All;
    }

    private void AddConnectivity(Examination from)
    {
        foreach (var to in from.Ways)
        {
            if (to.Problem.Length > 0)
            {
                Add(to.NodeId, to.Hostname, $"unreachable from {from.Hostname} at {to.Addr}: {to.Problem}", $"check that swarmd is running on the node, and allow TCP port {NodeFindings.PortOf(to)} between the managers");
                continue;
            }

            if (to.LosesLongRequests)
            {
                Add(
                    to.NodeId,
                    to.Hostname,
                    $"large requests from {from.Hostname} are dropped, but small ones arrive",
                    MtuRemedy);
            }

            var ahead = to.ClockAhead?.ToTimeSpan() ?? TimeSpan.Zero;
            if (ahead.Duration() > MaxClockDifference)
            {
                Add(to.NodeId, to.Hostname, ClockText(ahead, from.Hostname), ClockRemedy);
            }
        }
    }

    internal static string ClockText(TimeSpan ahead, string other) =>
        $"clock is {FindingList.Seconds(ahead.Duration())} {(ahead > TimeSpan.Zero ? "ahead of" : "behind")} {other}";

    private void AddDifferences(IReadOnlyList<Examination> managers, IReadOnlyList<NodeExamination> reports)
    {
        var ids = managers.Select(m => m.NodeId).ToHashSet();
        var others = reports.Where(e => !ids.Contains(e.NodeId)).ToList();
        AddOutliers(
            [.. managers.Where(m => m.Mtu > 0).Select(m => (m.NodeId, m.Hostname, Mtu(m.Mtu))), .. others.Where(n => n.Mtu > 0).Select(n => (n.NodeId, n.Hostname, Mtu(n.Mtu)))],
            "network interface has MTU",
            "set the same MTU on all nodes: a mismatch drops overlay packets");
        AddOutliers(
            [.. managers.Where(m => m.Version.Length > 0).Select(m => (m.NodeId, m.Hostname, m.Version)), .. others.Where(n => n.Version.Length > 0).Select(n => (n.NodeId, n.Hostname, n.Version))],
            "swarmd has version",
            "finish the upgrade: new features are available once all managers run the new version");

        static string Mtu(uint mtu) => mtu.ToString(CultureInfo.InvariantCulture);
    }

    // Reports nodes that differ from the most common value.
    private void AddOutliers(IEnumerable<(string NodeId, string Hostname, string Value)> nodes, string text, string remedy)
    {
        var groups = nodes.GroupBy(n => n.Value).OrderByDescending(g => g.Count()).ThenBy(g => g.Key, StringComparer.Ordinal).ToList();
        foreach (var node in groups.Skip(1).SelectMany(g => g))
        {
            Add(node.NodeId, node.Hostname, $"{text} {node.Value}, but {groups[0].First().Hostname} has {groups[0].Key}", remedy);
        }
    }

    private void AddNode(Node node, DateTimeOffset? expiry, DateTimeOffset now)
    {
        var hostname = node.Description?.Hostname ?? "";

        // A drained node is in maintenance, which the list of problems has as advice.
        if (node.Status?.State == NodeStatus.Types.State.Down && !node.IsDrained())
        {
            Add(node.Id, hostname, $"node is DOWN{(node.Status.Message.Length > 0 ? $": {node.Status.Message}" : "")}", "start swarmd on the node, or remove the node with swarmctl node remove");
        }

        if (node.Description?.LacksEngine == true)
        {
            Add(
                node.Id,
                hostname,
                "has no Docker engine, so it cannot run containers",
                "install and start Docker, which swarmd uses after a restart or once it runs no process task; "
                    + "or pass --executor process if that is intended");
        }

        if (node.Description?.EngineConfinement is { Length: > 0 } confinement)
        {
            Add(
                node.Id,
                hostname,
                $"has a {confinement} Docker engine, where overlay networks, secrets and bind mounts may fail",
                "use the engine of the package docker.io or docker-ce");
        }

        if (CertificateOf(node, expiry) is not { } certificate)
        {
            return;
        }

        var left = certificate.End - now;
        if (left < (certificate.End - certificate.Begin) * MinRemainingLifetime)
        {
            Add(
                node.Id,
                hostname,
                left > TimeSpan.Zero ? $"certificate expires at {certificate.End:u} and has not been renewed" : $"certificate expired at {certificate.End:u}",
                "check the node's swarmd log for renewal errors; a node with an expired certificate must leave and rejoin");
        }
    }

    private static (DateTimeOffset Begin, DateTimeOffset End)? CertificateOf(Node node, DateTimeOffset? expiry)
    {
        if (node.Certificate?.Certificate_ is not { IsEmpty: false } pem)
        {
            return null;
        }

        try
        {
            using var certificate = X509Certificate2.CreateFromPem(pem.ToStringUtf8());
            var (begin, end) = (new DateTimeOffset(certificate.NotBefore), new DateTimeOffset(certificate.NotAfter));

            // A node's report has the expiry of the certificate that it actually uses.
            return (begin, expiry ?? end);
        }
        catch (CryptographicException)
        {
            return null;
        }
    }

    private void Add(string nodeId, string hostname, string text, string remedy) =>
        _all.Add(nodeId, hostname, text, remedy);
}
