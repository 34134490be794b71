using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;
using Kind = SwarmOrleans.Contracts.FailureCost.Types.Kind;
using Outcome = SwarmOrleans.Contracts.FailureCost.Types.Outcome;

namespace SwarmOrleans.Control.Nodes;

/// <summary>What is known of a machine's death beforehand.</summary>
/// <param name="Node">The machine's node.</param>
/// <param name="After">The state once the swarm has done what it can, if it keeps quorum.</param>
/// <param name="Group">The managers' health now.</param>
/// <param name="OwnHosts">The names whose DNS records lead to no other node.</param>
public sealed record MachineDeath(Node Node, StoreView After, GroupHealth Group, IReadOnlySet<string> OwnHosts);

/// <summary>Says what a machine's death would cost, and what prevents that (NOD-11). Pure.</summary>
public static class FailureForecasts
{
    /// <summary>The swarm first, and then its sites, services and data.</summary>
    public static NodeFailure Of(StoreView view, MachineDeath death, DateTimeOffset now)
    {
        var failure = new NodeFailure { NodeId = death.Node.Id, NodeName = view.NodeName(death.Node.Id) };
        var quorum = QuorumCostOf(view, death);
        var services = ServiceFailures.Of(view, death, hasQuorum: quorum is null, now);
        failure.Costs.AddRange(quorum is null ? [] : [quorum]);
        failure.Costs.AddRange(SiteFailures.Of(view, death, services));
        failure.Costs.AddRange(services);
        failure.Costs.AddRange(DataCostsOf(view, death.Node, now));
        return failure;
    }

    // Null if the other managers keep quorum.
    private static FailureCost? QuorumCostOf(StoreView view, MachineDeath death)
    {
        var managers = view.All<Manager>().ToList();
        var others = managers.FindAll(manager => manager.Id != death.Node.Id);
        var absent = others.FindAll(manager => death.Group.Unreachable.Contains(manager.Addr));
        if (others.Count == managers.Count || 2 * (others.Count - absent.Count) > managers.Count)
        {
            return null;
        }

        var cost = new FailureCost
        {
            Kind = Kind.Swarm,
            Outcome = Outcome.Down,
            Text = "the swarm loses quorum, so nothing is rescheduled until \"swarmctl cluster recover\"",
            Prevention = absent.Count > 0
                ? $"start {string.Join(", ", absent.Select(manager => view.NodeName(manager.Id)))}"
                : "have three managers",
        };
        if (others.Count == 0)
        {
            var isOffSite = !view.All<BackupRecord>().Any(record => record is { LastGood.IsOnOwnDisk: true });
            cost.Text = isOffSite && view.Find<BackupRecord>(BackupNames.State)?.LastGood?.Snapshot.Time is { } time
                ? $"the swarm stops, and \"swarmctl cluster recover --from TARGET\" brings back its state of "
                    + $"{time.ToDateTimeOffset():u}"
                : "the swarm stops, and has no off-site backup of its state";
        }

        return cost;
    }

    private static IEnumerable<FailureCost> DataCostsOf(StoreView view, Node node, DateTimeOffset now)
    {
        var units = BackupUnits.Of(view)
            .Where(unit => unit.IsVolume && unit.NodeId == node.Id && unit.Bind is not { IsReadOnly: true })
            .Where(unit => unit.Gap != BackupGap.ClusterVolume)
            .OrderBy(unit => unit.Volume, StringComparer.Ordinal);
        foreach (var unit in units)
        {
            var (loss, prevention) = LossOf(view, unit, now);
            yield return new FailureCost
            {
                Kind = Kind.Data,
                Name = unit.Volume,
                Outcome = Outcome.Lost,
                Text = $"{unit.Title} loses {loss}",
                Prevention = prevention,
            };
        }
    }

    private static IEnumerable<string> StepsToBackUp(BackupUnit unit, BackupTarget? target)
    {
        if (target is null)
        {
            yield return "turn backups on with \"swarmctl backup enable\"";
        }
        else if (unit.Bind is not null && !target.Settings.CoversBindMounts())
        {
            yield return "run \"swarmctl backup enable\" again with --bind-mounts";
        }

        if (CoverageProblems.CoverOf(unit) is { Length: > 0 } cover)
        {
            yield return cover;
        }
        else if (unit.Gap == BackupGap.Unmounted)
        {
            yield return "mount it in a service, or save it with \"swarmctl volume backup\"";
        }
        else if (unit.Gap is not (BackupGap.None or BackupGap.BindMountsOff))
        {
            yield return "keep that data in a named volume with backups";
        }
    }

    private static (string Loss, string Prevention) LossOf(StoreView view, BackupUnit unit, DateTimeOffset now)
    {
        var target = view.Find<BackupTarget>(BackupTarget.RowId);
        if (target is null || unit.Gap != BackupGap.None)
        {
            var last = target is null ? null : view.Find<BackupRecord>(unit.Id)?.LastGood?.Snapshot.Time;
            var lost = last is null ? "all its data" : $"what was written since {last.ToDateTimeOffset():u}";
            var cause = target is null ? "" : $", because {unit.Exclusion}";
            return (lost + cause, string.Join(", and ", StepsToBackUp(unit, target)));
        }

        if (view.Find<BackupRecord>(unit.Id) is { LastGood.IsOnOwnDisk: true })
        {
            return ("all its data, because its backups are on that machine too", "back up to a bucket or a server");
        }

        var point = LossForecasts.RecoveryPointOf(view, unit, now);
        if (point.IsStreaming)
        {
            return ("about a second of commits", "");
        }

        if (point.Time is not { } time)
        {
            return ("all its data, because it has no good backup", "see why with \"swarmctl backup ls\"");
        }

        var loss = $"what was written since {time.ToDateTimeOffset():u}";
        if (view.Find<WalStream>(unit.Id) is not null && target.Settings.Continuous)
        {
            return (loss, view.Count<Node>() > 1 ? "see its stream in \"swarmctl backup ls\"" : "add a second node");
        }

        var isPostgres = unit.Preset == "postgres" && !target.Settings.Continuous;
        return (loss, $"\"swarmctl backup enable\" with {(isPostgres ? "--continuous" : "a shorter --schedule")}");
    }
}
