using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Nodes;

/// <summary>Which nodes an upgrade takes, in which order, and which it cannot. Pure.</summary>
internal sealed class UpgradePlan
{
    private readonly List<Package> _packages;
    private readonly List<Node> _tooOld = [];

    /// <param name="nodes">The swarm's nodes.</param>
    /// <param name="machines">Those that ssh has reached.</param>
    /// <param name="packages">One for each architecture.</param>
    public UpgradePlan(List<Node> nodes, List<Machine> machines, List<Package> packages)
    {
        _packages = packages;
        foreach (var node in nodes.OrderBy(Lookup.NameOf, StringComparer.Ordinal))
        {
            Add(node, machines.Find(machine => machine.NodeId == node.Id));
        }

        if (_tooOld.Count > 0)
        {
            Obstacles.Insert(0, DescribeTooOld());
        }

        Pending = [.. Pending.OrderBy(machine => RankOf(machine, nodes))];
    }

    public List<Machine> Pending { get; } = [];

    /// <summary>Why nothing may be upgraded.</summary>
    public List<string> Obstacles { get; } = [];

    /// <summary>Workers that keep their version, each with the reason.</summary>
    public List<string> Skipped { get; } = [];

    /// <summary>Docker engines that are members themselves.</summary>
    public List<string> Engines { get; } = [];

    /// <summary>An unfinished node first, then the followers, the leader and the workers.</summary>
    public static int RankOf(Machine machine, List<Node> nodes)
    {
        var node = nodes.Find(node => node.Id == machine.NodeId);
        if (machine.Facts.Upgrade is not null)
        {
            return NodeHealth.IsReady(node) ? 1 : 0;
        }

        if (node is null || !NodeHealth.IsManager(node))
        {
            return 4;
        }

        return node.ManagerStatus?.Leader == true ? 3 : 2;
    }

    /// <summary>A package that was installed but has never connected does not count.</summary>
    public static string? Downgrade(Package package, string reported, MachineFacts? facts)
    {
        List<Build> ran = [new(reported)];
        if (facts?.Upgrade is { } unfinished)
        {
            ran.Add(unfinished.From);
        }

        if (facts is { HasPackage: true } && (facts.Upgrade is null || facts.Installed.IsReportedAs(reported)))
        {
            ran.Add(facts.Installed);
        }

        var newer = ran.Find(package.Build.IsOlderThan);
        return newer is null ? null : $"it has {newer}, so {package.Build} is a downgrade and may not open its state";
    }

    // A worker that is down holds nothing up: it gets no session before it is upgraded.
    private static bool IsRunningTooOld(Node node) =>
        ProtocolLevels.IsTooOld(node.Description) && (NodeHealth.IsReady(node) || NodeHealth.IsManager(node));

    private string DescribeTooOld()
    {
        var names = string.Join(", ", _tooOld.Select(Lookup.NameOf));
        var remedy = _tooOld.Exists(node => NodeHealth.IsManager(node) && NodeHealth.IsReady(node))
            ? $"Upgrade to {ProtocolLevels.OldestVersion} first, with that version's swarmctl and package. "
                + $"Or {OldVersions.SwarmRemedy}"
            : $"For each of them, {OldVersions.NodeRemedy}";
        return $"{names}: a running swarm cannot be upgraded from {OldVersions.Daemon}. {remedy}";
    }

    private void Add(Node node, Machine? machine)
    {
        var name = Lookup.NameOf(node);
        var reported = node.Description?.SwarmdVersion ?? "";
        if (node.Description?.IsEngine == true && machine is null)
        {
            Engines.Add(name);
            return;
        }

        if (Downgrade(_packages[0], reported, machine?.Facts) is { } downgrade)
        {
            Obstacles.Add($"{name}: {downgrade}");
            return;
        }

        if (IsRunningTooOld(node))
        {
            _tooOld.Add(node);
            return;
        }

        if (machine?.Facts.UsesMacvlan == true)
        {
            Obstacles.Add($"{name}: {OldVersions.Macvlan}");
            return;
        }

        // A node that has reported the build and then died may have an unfinished upgrade.
        var isVerifiable = machine is not null || NodeHealth.IsReady(node);
        if (isVerifiable && _packages[0].Build.IsReportedAs(reported) && !NeedsInstallation(machine?.Facts))
        {
            return;
        }

        if (ObstacleOf(node, machine?.Facts) is not { } obstacle)
        {
            Pending.Add(machine!);
        }
        else if (NodeHealth.IsManager(node))
        {
            Obstacles.Add($"manager {name}: {obstacle}");
        }
        else
        {
            Skipped.Add($"{name}: {obstacle}");
        }
    }

    private bool NeedsInstallation(MachineFacts? facts)
    {
        if (facts is not { HasPackage: true } || Package.For(facts, _packages) is not { } package)
        {
            return false;
        }

        return facts.Upgrade is not null || facts.RunsReplacedProgram || !facts.Has(package);
    }

    private string? ObstacleOf(Node node, MachineFacts? facts) => facts switch
    {
        _ when ProtocolLevels.IsTooOld(node.Description) =>
            $"it last ran {OldVersions.Daemon}; {OldVersions.NodeRemedy}",
        null => "it has no ssh destination that answers; add its USER@HOST to the command",
        { Upgrade: null, HasPackage: false } => "its swarmd is not from the Debian package; replace it by hand",
        { Upgrade: null, IsServiceActive: false } => "its service swarmd does not run; start it",
        { Upgrade: null } when !NodeHealth.IsReady(node) => "it is not READY; see swarmctl status",
        _ => MachineChecks.Installation(facts, _packages, MachineChecks.UpgradeBytes).FirstOrDefault(),
    };
}
