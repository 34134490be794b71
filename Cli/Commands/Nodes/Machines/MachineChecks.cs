using SwarmOrleans.Cli.Output;
using SwarmOrleans.Utilities.Texts;

namespace SwarmOrleans.Cli.Commands.Nodes;

/// <summary>What keeps a machine from taking the package, or from joining. Pure.</summary>
internal static class MachineChecks
{
    public const long UpgradeBytes = 400L << 20;
    private const long SetupBytes = 1L << 30;
    private const int MaxClockSeconds = 30;

    private static readonly Version MinRestic = new(0, 14);

    public static IEnumerable<string> Installation(MachineFacts facts, List<Package> packages, long neededBytes)
    {
        if (facts.Architecture.Length == 0 || !facts.HasSystemd)
        {
            var missing = facts.Architecture.Length == 0 ? "apt" : "a running systemd";
            yield return $"its system must be Debian or Ubuntu, and lacks {missing}";
            yield break;
        }

        if (Package.For(facts, packages) is not { } package)
        {
            var offered = string.Join(" and ", packages.Select(other => $"{other.Build} for {other.Architecture}"));
            yield return $"its architecture is {facts.Architecture}, and --package has only {offered}";
            yield break;
        }

        if (facts.Glibc < package.Glibc)
        {
            yield return $"{facts.System} has glibc {facts.Glibc}, and the package needs {package.Glibc}";
        }

        if (facts.IsHeld && !facts.Has(package))
        {
            yield return "its package is on hold; run there: apt-mark unhold swarmorleans";
        }

        if (facts.FreeBytes < neededBytes && !facts.Has(package))
        {
            yield return $"its disk has {ByteSize.Format(facts.FreeBytes)} free, and /usr, /var/lib and /var/cache "
                + $"need {ByteSize.Format(neededBytes)}";
        }
    }

    /// <param name="machines">All machines of the command.</param>
    /// <param name="packages">One for each architecture.</param>
    /// <param name="clusterId">The swarm to join; empty if it does not exist yet.</param>
    public static IEnumerable<string> Setup(List<Machine> machines, List<Package> packages, string clusterId)
    {
        foreach (var machine in machines)
        {
            var obstacles = Installation(machine.Facts, packages, SetupBytes)
                .Append(Membership(machine.Facts, packages, clusterId))
                .Append(Clock(machine, machines))
                .Append(Twin(machine, machines));
            foreach (var obstacle in obstacles.OfType<string>())
            {
                yield return $"{machine.Name}: {obstacle}";
            }
        }
    }

    /// <summary>Null unless restic is too old. That is no obstacle, since a swarm works without backups.</summary>
    public static string? ResticWarning(MachineFacts facts) => facts.Restic is { } version && version < MinRestic
        ? $"Warning: its restic {version} is too old for backups, which need {MinRestic}; "
            + "install restic's own binary as /usr/local/bin/restic"
        : null;

    private static string? Membership(MachineFacts facts, List<Package> packages, string clusterId)
    {
        if (facts.Identity is not { } identity)
        {
            return Newcomer(facts);
        }

        if (identity.ClusterId != clusterId)
        {
            return $"it is a member of another swarm, {identity.ClusterId}. To extend that swarm, use "
                + "swarmctl context create and swarmctl node add; to reuse the machine, first retire it there";
        }

        if (!facts.HasPackage)
        {
            return "it is a member already, without the Debian package; "
                + "if that was removed, install it there, and run: systemctl enable --now swarmd";
        }

        if (Package.For(facts, packages) is { } package && package.Build != facts.Installed)
        {
            return $"it is a member with {facts.Installed}, not {package.Build}; use swarmctl cluster upgrade";
        }

        return null;
    }

    private static string? Newcomer(MachineFacts facts) => facts switch
    {
        { HasDamagedCertificate: true } => $"{facts.StateDirectory} has a node's state, with a damaged certificate",
        { IsInDockerSwarm: true } => "its Docker is a member of another swarm; leave that, or see: swarmd migrate -h",
        { HasSnapDocker: true } => "its Docker is a snap, which is not supported. Removing the snap deletes its "
            + "volumes, so first copy those that \"docker volume ls\" lists; then run: snap remove docker",
        { JoinOption.Length: > 0 } => $"its service has the option {facts.JoinOption}; see /etc/default/swarmd",
        { IsServiceActive: true, Creation: null } => "its swarmd is creating or joining another swarm",
        { IsPortTaken: true, IsServiceActive: false } => "another program listens on its TCP port 4242",
        _ => null,
    };

    private static string? Clock(Machine machine, List<Machine> machines)
    {
        // If all have NTP, it is the laptop's clock that is wrong.
        var areSynchronized = machines.TrueForAll(other => other.Facts.IsClockSynchronized);
        var best = machines.MinBy(other => Math.Abs(other.Facts.SecondsAhead))!;
        var ahead = machine.Facts.SecondsAhead - (areSynchronized ? best.Facts.SecondsAhead : 0);
        if (Math.Abs(ahead) <= MaxClockSeconds)
        {
            return null;
        }

        var reference = areSynchronized ? best.Name : "this computer";
        return $"its clock is {Math.Abs(ahead)} s {(ahead > 0 ? "ahead of" : "behind")} that of {reference}, "
            + $"and may differ by {MaxClockSeconds} s; turn on NTP: timedatectl set-ntp true";
    }

    private static string? Twin(Machine machine, List<Machine> machines)
    {
        foreach (var other in machines.TakeWhile(other => other != machine))
        {
            if (other.Facts.BootId == machine.Facts.BootId)
            {
                return $"it is the same machine as {other.Name}";
            }

            if (machine.NodeId.Length > 0 && other.NodeId == machine.NodeId)
            {
                return $"it has the node identity of {other.Name}; on the clone, stop swarmd and run: swarmd leave";
            }

            if (other.Facts.Hostname.Equals(machine.Facts.Hostname, StringComparison.OrdinalIgnoreCase))
            {
                return $"{other.Name} has the host name {other.Facts.Hostname} too; use hostnamectl set-hostname";
            }
        }

        return null;
    }
}
