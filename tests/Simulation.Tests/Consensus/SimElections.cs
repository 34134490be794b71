using SwarmOrleans.Store.Log;
using SwarmOrleans.Tests.Simulation.Sabotage;

namespace SwarmOrleans.Tests.Simulation.Consensus;

/// <summary>How one member comes to lead, to follow and to doubt: Raft's rules, with votes that take no time.</summary>
internal sealed class SimElections(SimGroup group, SimLog log, SimDisk disk)
{
    private TimeSpan _heardAt = group.Time.Elapsed;
    private TimeSpan _timeout = TimeSpan.FromMilliseconds(300 + group.Random.Next(300));

    private bool HasTimedOut => group.Time.Elapsed - _heardAt > _timeout;

    /// <summary>Called ten times a second.</summary>
    public void Look()
    {
        if (!log.IsUp)
        {
            return;
        }

        if (log.LeadsTerm > 0 ? group.HasMajority(log) : Hears())
        {
            _heardAt = group.Time.Elapsed;
            log.Remind();
        }
        else if (HasTimedOut)
        {
            log.StepDown();
            Campaign();
            Rest();
        }
    }

    private void Rest()
    {
        _heardAt = group.Time.Elapsed;
        _timeout = TimeSpan.FromMilliseconds(300 + group.Random.Next(300));
    }

    private bool Hears() => group.Members.Any(m => m.LeadsTerm > 0 && m.LeadsTerm >= disk.Term && group.Connected(m, log) && !group.IsLost());

    // Nobody votes who still hears from a leader, or whose log is ahead.
    private void Campaign()
    {
        var reachable = group.Members.Where(m => group.Connected(log, m)).ToList();
        var term = reachable.Max(m => m.Disk.Term) + 1;
        var voters = reachable.Where(m => m == log || ((m.LeadsTerm == 0 || !group.HasMajority(m)) && !m.Elections.Hears() && MayLead(m.Disk))).ToList();
        if (2 * voters.Count <= group.Size)
        {
            return;
        }

        foreach (var voter in voters)
        {
            voter.StepDown();
            voter.Disk.Term = term;
            voter.Elections.Rest();
        }

        group.Scheduler.Note($"leader {log.Address} term {term}");
        log.Lead(term);
    }

    private bool MayLead(SimDisk voter) => group.Saboteur.Does(InjectedBug.VoteForAnyLog)
        || (disk.TermAt(disk.Last), disk.Last).CompareTo((voter.TermAt(voter.Last), voter.Last)) >= 0;
}
