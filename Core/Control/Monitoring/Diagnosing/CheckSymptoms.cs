using System.Globalization;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Store;
using Severity = SwarmOrleans.Contracts.Problem.Types.Severity;

namespace SwarmOrleans.Control.Monitoring;

/// <summary>Turns the results of the checks on managers and nodes into symptoms. Pure.</summary>
public static class CheckSymptoms
{
    /// <summary>All symptoms.</summary>
    /// <param name="view">The state.</param>
    /// <param name="managerId">The manager whose list they are for.</param>
    /// <param name="managers">The managers' own checks.</param>
    /// <param name="nodes">Those of the agents.</param>
    public static IEnumerable<Symptom> Of(
        StoreView view, string managerId, IReadOnlyList<Examination> managers, IReadOnlyList<NodeExamination> nodes) =>
    [
        .. managers.SelectMany(MachineSymptoms.Of),
        .. nodes.SelectMany(node => MachineSymptoms.Of(view, node)),
        .. PathSymptoms.Of(view, managerId, managers, nodes),
        .. ClockSymptoms.Of(managers, nodes),
        .. Differences(managers, nodes),
    ];

    internal static Symptom Warning(string kind, ProblemObject node, string cause, params Remedy[] remedies) =>
        new(kind, Severity.Warning, node, cause, remedies) { IsFinding = true };

    /// <summary>For a result that can be harmless.</summary>
    internal static Symptom Advice(string kind, ProblemObject node, string cause, params Remedy[] remedies) =>
        new(kind, Severity.Advice, node, cause, remedies) { IsFinding = true };

    internal static ProblemObject SubjectOf(NodeExamination node) => ProblemObjects.OfNode(node.NodeId, node.Hostname);

    internal static ProblemObject SubjectOf(Way path) => ProblemObjects.OfNode(path.NodeId, path.Hostname);

    internal static string Format(double seconds) => string.Create(CultureInfo.InvariantCulture, $"{seconds:0.0##} s");

    private static IEnumerable<Symptom> Differences(
        IReadOnlyList<Examination> managers, IReadOnlyList<NodeExamination> nodes)
    {
        var all = managers.Select(AsNode).UnionBy(nodes, node => node.NodeId).ToList();
        foreach (var (node, usual) in Outliers(all.FindAll(node => node.Mtu > 0), node => node.Mtu))
        {
            var cause = $"network interface has MTU {node.Mtu}, but {usual.Hostname} has {usual.Mtu}";
            var remedy = Remedy.Manual("set the same MTU on all nodes: a mismatch drops overlay packets");
            yield return Advice(ProblemKinds.MtuMismatch, SubjectOf(node), cause, remedy);
        }

        foreach (var (node, usual) in Outliers(all.FindAll(node => node.Version.Length > 0), node => node.Version))
        {
            var cause = $"swarmd has version {node.Version}, but {usual.Hostname} has {usual.Version}";
            var remedy = Remedy.Manual("finish the upgrade, so that all nodes have the same version");
            yield return Advice(ProblemKinds.VersionMismatch, SubjectOf(node), cause, remedy);
        }
    }

    private static NodeExamination AsNode(Examination manager) =>
        new() { NodeId = manager.NodeId, Hostname = manager.Hostname, Mtu = manager.Mtu, Version = manager.Version };

    // Each node that differs from the most common value, with one that has it.
    private static IEnumerable<(NodeExamination Node, NodeExamination Usual)> Outliers<T>(
        List<NodeExamination> nodes, Func<NodeExamination, T> value)
    {
        var groups = nodes.GroupBy(value).OrderByDescending(group => group.Count()).ThenBy(group => group.Key).ToList();
        var usual = groups.Count > 1 ? groups[0].MinBy(node => node.Hostname, StringComparer.Ordinal) : null;
        return groups.Skip(1).SelectMany(group => group).Select(node => (node, usual!));
    }
}
