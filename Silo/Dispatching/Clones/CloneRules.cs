using SwarmOrleans.Contracts;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Dispatching.Clones;

/// <summary>Decides whether an agent may take its node's session from another agent (DSP-9).</summary>
internal static class CloneRules
{
    // An agent whose session has ended is back within a second.
    private static readonly TimeSpan ReconnectTime = TimeSpan.FromSeconds(3);

    // It needs up to ten seconds to notice a silent manager, or to try a restarted one again.
    private static readonly TimeSpan FailoverTime = TimeSpan.FromSeconds(12);

    /// <summary>The decision as far as the stored state gives it.</summary>
    public static CloneVerdict Judge(StoreView view, string nodeId, SessionRequest request)
    {
        if (view.Find<NodeSession>(nodeId) is not { } held || IsHolder(held, request))
        {
            return CloneVerdict.Admit;
        }

        var isDown = !NodeStates.IsAwaited(view, nodeId);
        if (request.WasRefused)
        {
            // A clone's volumes are out of date, and the other machine may only be rebooting.
            var canReplace = isDown && view.LocalVolumes.ClaimsOn(nodeId).Count == 0;
            return canReplace ? CloneVerdict.Admit : CloneVerdict.Refuse;
        }

        // Stock engines do not answer a probe.
        return isDown || held.AgentId.Length == 0 ? CloneVerdict.Admit : CloneVerdict.Probe;
    }

    /// <summary>How long a new agent waits for a holder that has not answered.</summary>
    /// <param name="holder">The result of the last probe.</param>
    /// <param name="isSameAddress">The new agent is at the holder's address, so it is probably its successor.</param>
    public static TimeSpan WaitFor(AgentLiveness holder, bool isSameAddress)
    {
        if (isSameAddress)
        {
            return TimeSpan.Zero;
        }

        return holder == AgentLiveness.Unknown ? FailoverTime : ReconnectTime;
    }

    private static bool IsHolder(NodeSession held, SessionRequest request) =>
        request.SessionId == held.SessionId || (request.AgentId.Length > 0 && request.AgentId == held.AgentId);
}

internal enum CloneVerdict
{
    Admit,
    Refuse,

    /// <summary>It is a clone if the agent that has the session still answers.</summary>
    Probe,
}
