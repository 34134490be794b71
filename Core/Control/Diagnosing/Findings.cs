using System.Globalization;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Control;

/// <summary>What is wrong with a swarm, from what its managers and nodes have measured. Pure.</summary>
public sealed class Findings
{
    /// <summary>Clocks that are further apart make times in logs and of certificates useless.</summary>
    internal static readonly TimeSpan MaxClockDifference = TimeSpan.FromSeconds(1);

    /// <summary>Every write waits for the disks of a majority.</summary>
    internal static readonly TimeSpan MaxDiskFlush = TimeSpan.FromMilliseconds(100);

    /// <summary>A certificate is renewed when half of its time is left; with less than this part something keeps it from that.</summary>
    private const double MinPartOfCertificate = 0.1;

    internal const string MtuRemedy = "give the network cards of both the MTU that the network between them carries, or let ICMP through so that they find it out";
    internal const string ClockRemedy = "let both follow a time server: timedatectl set-ntp true";

    private readonly FindingList _all = new();

    private Findings()
    {
    }

    /// <summary>All findings, those about managers first.</summary>
    /// <param name="managers">The examinations of those that have answered.</param>
    /// <param name="examined">What nodes have found themselves.</param>
    /// <param name="nodes">All nodes of the swarm.</param>
    /// <param name="now">The time.</param>
    public static IReadOnlyList<Finding> Of(IReadOnlyList<Examination> managers, IReadOnlyList<NodeExamination> examined, IEnumerable<Node> nodes, DateTimeOffset now)
    {
        ArgumentNullException.ThrowIfNull(managers);
        ArgumentNullException.ThrowIfNull(examined);
        ArgumentNullException.ThrowIfNull(nodes);
        var findings = new Findings();
        foreach (var manager in managers)
        {
            findings.AddWays(manager);
            NodeFindings.AddDisk(findings._all, manager.NodeId, manager.Hostname, manager.DiskFlush?.ToTimeSpan(), manager.DiskProblem, "writes wait for that");
        }

        new NodeFindings(findings._all, managers).Add(examined);
        findings.AddDifferences(managers, examined);
        var expiries = examined.Where(e => e.CertificateExpiry is not null).ToDictionary(e => e.NodeId, e => e.CertificateExpiry.ToDateTimeOffset());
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

    private void AddWays(Examination from)
    {
        foreach (var to in from.Ways)
        {
            if (to.Problem.Length > 0)
            {
                Add(to.NodeId, to.Hostname, $"{from.Hostname} does not reach it at {to.Addr}: {to.Problem}", $"start swarmd there, and let TCP port {NodeFindings.PortOf(to)} through the firewalls between both");
                continue;
            }

            if (to.LosesLongRequests)
            {
                Add(
                    to.NodeId,
                    to.Hostname,
                    $"short requests of {from.Hostname} reach it, and long ones are lost on the way",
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
        $"its clock is {FindingList.Seconds(ahead.Duration())} {(ahead > TimeSpan.Zero ? "ahead of" : "behind")} that of {other}";

    private void AddDifferences(IReadOnlyList<Examination> managers, IReadOnlyList<NodeExamination> examined)
    {
        var ids = managers.Select(m => m.NodeId).ToHashSet();
        var others = examined.Where(e => !ids.Contains(e.NodeId)).ToList();
        AddOdd(
            [.. managers.Where(m => m.Mtu > 0).Select(m => (m.NodeId, m.Hostname, Mtu(m.Mtu))), .. others.Where(n => n.Mtu > 0).Select(n => (n.NodeId, n.Hostname, Mtu(n.Mtu)))],
            "its network card has MTU",
            "give all machines the same MTU: packets of overlay networks are lost between different ones");
        AddOdd(
            [.. managers.Where(m => m.Version.Length > 0).Select(m => (m.NodeId, m.Hostname, m.Version)), .. others.Where(n => n.Version.Length > 0).Select(n => (n.NodeId, n.Hostname, n.Version))],
            "it runs version",
            "finish the upgrade: what only the newer version knows works when all managers have it");

        static string Mtu(uint mtu) => mtu.ToString(CultureInfo.InvariantCulture);
    }

    // Whoever is not like most.
    private void AddOdd(IEnumerable<(string NodeId, string Hostname, string Value)> nodes, string text, string remedy)
    {
        var groups = nodes.GroupBy(n => n.Value).OrderByDescending(g => g.Count()).ThenBy(g => g.Key, StringComparer.Ordinal).ToList();
        foreach (var node in groups.Skip(1).SelectMany(g => g))
        {
            Add(node.NodeId, node.Hostname, $"{text} {node.Value}, and {groups[0].First().Hostname} {groups[0].Key}", remedy);
        }
    }

    private void AddNode(Node node, DateTimeOffset? expiry, DateTimeOffset now)
    {
        var hostname = node.Description?.Hostname ?? "";
        if (node.Status?.State == NodeStatus.Types.State.Down)
        {
            Add(node.Id, hostname, $"it is DOWN{(node.Status.Message.Length > 0 ? $": {node.Status.Message}" : "")}", "start swarmd there, or forget the node with swarmctl node remove");
        }

        if (CertificateOf(node, expiry) is not { } certificate)
        {
            return;
        }

        var left = certificate.End - now;
        if (left < (certificate.End - certificate.Begin) * MinPartOfCertificate)
        {
            Add(
                node.Id,
                hostname,
                left > TimeSpan.Zero ? $"its certificate expires at {certificate.End:u} and has not been renewed" : $"its certificate expired at {certificate.End:u}",
                "see in the log of swarmd there why the renewal fails; a node whose certificate has expired must leave and join anew");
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

            // Who was examined has said which one it uses.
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
