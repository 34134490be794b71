using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Nodes;

/// <summary>Whether quorum may be forced, and on which manager. Pure.</summary>
/// <param name="answers">The status of each manager that ssh reaches, as that manager sees it.</param>
internal sealed class Survivors(IReadOnlyList<GetClusterStatusResponse> answers)
{
    /// <summary>The one whose log is the newest, as Raft compares logs.</summary>
    public GetClusterStatusResponse Chosen => field ??= answers
        .OrderByDescending(answer => OwnReport(answer).LastLogTerm)
        .ThenByDescending(answer => OwnReport(answer).LastLogIndex)
        .ThenByDescending(answer => OwnReport(answer).AppliedIndex)
        .ThenBy(answer => answer.AnsweredBy, StringComparer.Ordinal)
        .First();

    public List<ManagerReport> Lost => [.. Chosen.Managers.Where(manager => !IsSurvivor(manager))];

    public bool HaveLeader => answers.Any(answer => answer.Managers.Any(manager => manager.IsLeader));

    /// <summary>A manager answers while it replays its log, and then knows too few managers or none.</summary>
    public static bool HasReadItsLog(GetClusterStatusResponse answer) => OwnReport(answer).IsReachable;

    public IEnumerable<string> Obstacles()
    {
        if (HaveLeader)
        {
            yield return "the swarm has quorum, so there is nothing to recover; see: swarmctl status";
            yield break;
        }

        var members = Chosen.Managers.Where(manager => !manager.IsJoining).ToList();
        if (2 * members.Count(IsSurvivor) > members.Count)
        {
            var names = string.Join(", ", members.Where(IsSurvivor).Select(manager => manager.Hostname));
            yield return $"{names} are enough for quorum; let them reach each other, and see: swarmctl status";
        }

        var answering = answers.SelectMany(answer => answer.Managers).Where(m => m.IsReachable && !IsSurvivor(m));
        foreach (var manager in answering.DistinctBy(manager => manager.NodeId))
        {
            yield return $"manager {manager.Hostname} answers the others, but not ssh; give its USER@HOST";
        }
    }

    private static ManagerReport OwnReport(GetClusterStatusResponse answer) =>
        answer.Managers.FirstOrDefault(manager => manager.NodeId == answer.AnsweredBy) ?? new ManagerReport();

    private bool IsSurvivor(ManagerReport manager) => answers.Any(answer => answer.AnsweredBy == manager.NodeId);
}
