using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;
using Outcome = SwarmOrleans.Contracts.NodeExamination.Types.Outcome;

namespace SwarmOrleans.Control.Monitoring;

/// <summary>Reduces the results of checks to what is kept: a bounded number of short texts. Pure.</summary>
public static class CheckReports
{
    private const int MaxItems = 8;
    private const int MaxName = 128;
    private const int MaxText = 300;

    /// <summary>The node that a report is about.</summary>
    public static string NodeIdOf(CheckReport report) => report.Node?.NodeId ?? report.Manager.NodeId;

    /// <summary>The reports of one round, without the nodes that could not be asked.</summary>
    public static IEnumerable<CheckReport> Of(
        StoreView view,
        IEnumerable<Examination> managers,
        IEnumerable<NodeExamination> nodes,
        string id,
        DateTimeOffset now)
    {
        foreach (var manager in managers)
        {
            var own = manager.Clone();
            own.Nodes.Clear();
            yield return new CheckReport { Id = id, Manager = own };
        }

        foreach (var result in nodes.Where(result => result.Outcome != Outcome.NotAsked))
        {
            if (view.Find<Node>(result.NodeId) is { } node && !node.IsEngine())
            {
                yield return new CheckReport { Id = id, Node = Kept(view, node, result, now) };
            }
        }
    }

    // What the store tells is left to it, because the store also tells at once when that has ended.
    private static NodeExamination Kept(StoreView view, Node node, NodeExamination result, DateTimeOffset now) => new()
    {
        NodeId = node.Id,
        Hostname = Name(node.DisplayName()),
        Outcome = result.Outcome,
        Version = Name(result.Version),
        Mtu = result.Mtu,
        DiskFlush = result.DiskFlush,
        DiskProblem = Text(result.DiskProblem),
        CertificateExpiry = UsesOverdueCertificate(node, result, now) ? result.CertificateExpiry : null,
        EngineProblem = NodeConditions.OfEngine(node) is null ? Text(result.EngineProblem) : "",
        OverlayProblem = node.Description is { OverlayProblem.Length: > 0 } ? "" : Text(result.OverlayProblem),
        Session = result.Session is null ? null : Reduce(view, result.Session),
        Managers = { Failed(view, result.Managers) },
        Links = { Failed(view, result.Links) },
        CarriesNetworks = result.CarriesNetworks,
        ResticProblem = Text(result.ResticProblem),
        UsesMacvlan = result.UsesMacvlan,
        LacksOutboundNat = result.LacksOutboundNat,
        LacksIpForwarding = result.LacksIpForwarding,
        NeedsReboot = result.NeedsReboot,
        TaskChecks = { result.TaskChecks.Where(check => IsFailed(view, node, check)).Take(MaxItems).Select(Reduce) },
        ForeignContainers = { result.ForeignContainers.Where(c => c.Remedy.Length > 0).Take(MaxItems).Select(Reduce) },
        ReplacedBinds = { result.ReplacedBinds.Where(bind => IsOn(view, node, bind)).Take(MaxItems).Select(Reduce) },
        CollationMismatches =
        {
            result.CollationMismatches.Where(database => IsOn(view, node, database)).Take(MaxItems).Select(Reduce),
        },
    };

    // The node has not taken up the certificate that the store has for it.
    private static bool UsesOverdueCertificate(Node node, NodeExamination result, DateTimeOffset now)
    {
        if (result.CertificateExpiry is null || ValidityPeriod.Of(node.Certificate?.Certificate_) is not { } stored)
        {
            return false;
        }

        var left = result.CertificateExpiry.ToDateTimeOffset() - now;
        return now < stored.RenewalOverdueAt && left < stored.End - stored.RenewalOverdueAt;
    }

    private static bool IsFailed(StoreView view, Node node, TaskNetworkCheck check) =>
        check.DnsProblem.Length + check.PeerProblem.Length > 0 && view.Find<SwarmTask>(check.TaskId)?.NodeId == node.Id;

    private static bool IsOn(StoreView view, Node node, ReplacedBind bind) =>
        view.Find<SwarmTask>(bind.TaskId)?.NodeId == node.Id;

    private static bool IsOn(StoreView view, Node node, DatabaseCollation database) =>
        view.Find<SwarmTask>(database.TaskId)?.NodeId == node.Id;

    private static IEnumerable<Way> Failed(StoreView view, IEnumerable<Way> paths) => paths
        .Where(path => path.Problem.Length > 0 || path.LosesLongRequests)
        .Where(path => !TaskFacts.IsDown(view.Find<Node>(path.NodeId)))
        .Take(MaxItems)
        .Select(path => Reduce(view, path));

    private static Way Reduce(StoreView view, Way path) => new()
    {
        NodeId = path.NodeId,
        Hostname = Name(view.NodeName(path.NodeId)),
        Addr = Name(path.Addr),
        Problem = Name(path.Problem),
        RoundTrip = path.RoundTrip,
        ClockAhead = path.ClockAhead,
        LosesLongRequests = path.LosesLongRequests,
        IsEncrypted = path.IsEncrypted,
        PathCause = Text(path.PathCause),
        PathRemedy = Text(path.PathRemedy),
    };

    private static TaskNetworkCheck Reduce(TaskNetworkCheck check) => new()
    {
        TaskId = check.TaskId,
        Network = Name(check.Network),
        DnsProblem = Name(check.DnsProblem),
        PeerProblem = Name(check.PeerProblem),
    };

    private static ForeignContainer Reduce(ForeignContainer container) =>
        new() { Name = Name(container.Name), Reason = Text(container.Reason), Remedy = Text(container.Remedy) };

    private static ReplacedBind Reduce(ReplacedBind bind) => new() { TaskId = bind.TaskId, Source = Text(bind.Source) };

    private static DatabaseCollation Reduce(DatabaseCollation database) => new()
    {
        TaskId = database.TaskId,
        Database = Name(database.Database),
        RecordedVersion = Name(database.RecordedVersion),
        ActualVersion = Name(database.ActualVersion),
        User = Name(database.User),
        NeedsPassword = database.NeedsPassword,
    };

    private static string Name(string text) => Truncation.To(MaxName, text);

    private static string Text(string text) => Truncation.To(MaxText, text);
}
