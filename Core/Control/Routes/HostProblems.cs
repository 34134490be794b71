using System.Net;
using System.Net.Sockets;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;
using Severity = SwarmOrleans.Contracts.Problem.Types.Severity;

namespace SwarmOrleans.Control.Routes;

/// <summary>Where the DNS records of a routed host name lead.</summary>
/// <param name="Addresses">How many it has.</param>
/// <param name="Silent">Those at which no proxy of this swarm has answered.</param>
public sealed record HostRecords(int Addresses, IReadOnlyList<SilentAddress> Silent);

/// <summary>An address, and the node that had it and is down or removed; empty if there is none.</summary>
public sealed record SilentAddress(IPAddress Address, string NodeId);

/// <summary>The problem of a routed host name that does not lead to a proxy. Pure.</summary>
public static class HostProblems
{
    /// <summary>The problem of a host with a silent address, or with none at all.</summary>
    public static Symptom Of(StoreView view, Service service, ServiceRoute route, HostRecords records)
    {
        var subject = ProblemObjects.Of(service, route);
        var dead = records.Silent.Where(address => address.NodeId.Length > 0).ToList();
        if (dead.Count == 0)
        {
            return Unconfirmed(view, subject, records);
        }

        var node = view.Find<Node>(dead[0].NodeId);
        var isOutage = dead.Count == records.Addresses;
        var effect = isOutage ? "no visitor reaches it" : "some visitors wait or fail";
        if (view.Find<HostCertificate>(route.Host) is { Directory.Length: > 0 })
        {
            effect += ", and its certificate orders can fail";
        }

        var cause = $"{effect}: {subject.Id} {Destination(view, dead[0])}";
        var proxy = view.All<Node>()
            .Where(other => view.IsConnected(other.Id) && ProxyItems.IsProxyNode(view.IngressConfig, other))
            .MinBy(other => other.Id);
        var example = proxy is null ? "" : $", such as {proxy.DisplayName()}";
        var repoint = Remedy.Manual($"point the {Describe(dead)} of {subject.Id} at a proxy node that is up{example}");
        var mend = isOutage
            ? repoint.If(node is null || proxy is not null)
            : Remedy.Manual($"remove the {Describe(dead)} of {subject.Id}");
        Remedy[] remedies = node is null ? [mend] : [MachineRemedies.Start(view, node), mend];
        var severity = isOutage ? Severity.Critical : Severity.Warning;
        return new Symptom(ProblemKinds.RouteAddress, severity, subject, cause, remedies)
        {
            Id = ProblemIds.OfRouteAddress(subject.Name),
            CausedBy = [ProblemIds.OfDownNode(dead[0].NodeId)],
        };
    }

    /// <summary>The problem of the console's host name, whose silent addresses are all those of nodes.</summary>
    public static Symptom OfConsole(StoreView view, string host, HostRecords records)
    {
        var dead = records.Silent[0];
        var cause = $"the console's name {host} {Destination(view, dead)}";
        var repoint = Remedy.Manual($"point the {Describe(records.Silent)} of {host} at a manager that is up");
        return new Symptom(ProblemKinds.RouteAddress, Severity.Warning, ProblemObjects.Cluster, cause, repoint)
        {
            Id = ProblemIds.OfRouteAddress(host),
            CausedBy = [ProblemIds.OfDownNode(dead.NodeId)],
        };
    }

    private static string Destination(StoreView view, SilentAddress dead)
    {
        var former = view.Cluster?.FormerNodes.FirstOrDefault(former => former.Id == dead.NodeId);
        var owner = view.Find<Node>(dead.NodeId) is { } node
            ? $"{node.DisplayName()}, which is down"
            : $"{former?.Name ?? dead.NodeId}, which was removed";
        return $"resolves to {dead.Address}, the address of node {owner}";
    }

    // Visitors may have other DNS answers than a manager, or a way through NAT or a CDN.
    private static Symptom Unconfirmed(StoreView view, ProblemObject subject, HostRecords records)
    {
        var cause = $"route host {subject.Id} does not resolve";
        if (records.Addresses > 0)
        {
            cause = $"route host {subject.Id} does not lead to this swarm: its proxy does not answer "
                + $"on port {view.IngressConfig?.Spec.HttpPort} at {Describe(records.Silent)}";
        }

        var remedy = Remedy.Manual(
            "point its DNS records at proxy nodes, remove those of dead machines, and open the port; "
            + "behind NAT or a CDN, check from outside");
        return new Symptom(ProblemKinds.RouteHost, Severity.Advice, subject, cause, remedy) { IsFinding = true };
    }

    private static string Describe(IEnumerable<SilentAddress> silent) => string.Join(", ", silent.Select(RecordOf));

    private static string RecordOf(SilentAddress silent) =>
        $"{(silent.Address.AddressFamily == AddressFamily.InterNetwork ? "A" : "AAAA")} record {silent.Address}";
}
