using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Clusters;
using SwarmOrleans.Raft;
using SwarmOrleans.Security;

namespace SwarmOrleans.Silo.Group;

/// <summary>The questions that a node asks other managers, whether or not its own manager runs.</summary>
public sealed class PeerInquiry(StateDirectory state, SecurityConfig security)
{
    private readonly GroupFile _file = new(state);

    /// <summary>Asks whether a forced start is needed. The manager must not listen yet.</summary>
    /// <param name="address">host:port that it will advertise.</param>
    /// <param name="known">host:port of managers, beside the members in its log.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="ManagerRemovedException">It was removed.</exception>
    public async Task<ForceVerdict> JudgeForceAsync(
        string address, IEnumerable<string> known, CancellationToken cancellationToken)
    {
        if (!RaftLog.Exists(state.RaftDirectory))
        {
            return new ForceVerdict("this manager has no Raft log yet", IsCopy: false);
        }

        using var peers = new PeerChannels(security);
        var own = await _file.LoadStoppedAsync(security.Current.Self.NodeId, address, cancellationToken);

        // A copy must not pass for its original.
        var anonymous = new GroupReport { NodeId = own.NodeId, Addr = address };
        string? tooOld = null;
        var others = await new GroupSurvey(peers, security) { OnTooOld = peer => tooOld = peer }
            .AskAllAsync(anonymous, own.Members.Concat(known).Where(other => other != address), cancellationToken)
            .ToListAsync(cancellationToken);
        if (others.Find(other => GroupRules.IsRemovedBy(own, other)) is { } remover)
        {
            state.MarkRemoved();
            throw new ManagerRemovedException(own.NodeId, remover.Addr);
        }

        var obstacle = tooOld is null
            ? ForceRules.FindObstacle(own, others)
            : $"the manager at {tooOld} runs {OldVersions.Daemon}, and may have a quorum; stop it first";
        return new ForceVerdict(obstacle, ForceRules.IsCopy(own, others));
    }

    /// <summary>Whether a manager that has refused this node as removed must be believed. If so, stores it.</summary>
    public async Task<bool> ConfirmRemovalAsync(string peer, CancellationToken cancellationToken)
    {
        var own = new GroupReport(_file.Load()) { NodeId = security.Current.Self.NodeId };
        if (own.GroupId.Length > 0)
        {
            using var peers = new PeerChannels(security);
            var anonymous = new GroupReport { NodeId = own.NodeId };
            var other = await new GroupSurvey(peers, security).AskAsync(anonymous, peer, cancellationToken);
            if (other is null || own.IsForcing || !GroupRules.IsRemovedBy(own, other))
            {
                return false;
            }
        }

        state.MarkRemoved();
        return true;
    }
}

/// <summary>Whether <c>--force-new-cluster</c> may act.</summary>
/// <param name="Obstacle">Why not; null if it may.</param>
/// <param name="IsCopy">The state directory is a copy of one whose manager runs.</param>
public sealed record ForceVerdict(string? Obstacle, bool IsCopy);
