using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Networks;

/// <summary>Moves the swarm one phase at a time, each after the nodes have confirmed the last (NET-20). Pure.</summary>
public static class TrafficSwitch
{
    private const int MaxNamed = 6;
    private const int MaxText = 400;

    /// <summary>The state after a user's request.</summary>
    /// <exception cref="UseCaseException">A node cannot encrypt.</exception>
    public static TrafficEncryption Request(StoreView view, bool enabled, bool force = false)
    {
        var state = view.Cluster?.TrafficEncryption ?? new TrafficEncryption();
        if (state.Enabled == enabled)
        {
            return state.IsSwitching
                ? new TrafficEncryption(state) { Force = state.Force || force }
                : new TrafficEncryption { Enabled = enabled, Phase = state.Phase };
        }

        if (enabled && Join(TrafficRules.Obstacles(view)) is { Length: > 0 } obstacles)
        {
            throw UseCaseException.Precondition($"traffic stays unencrypted: {obstacles}");
        }

        var phase = (TrafficPhase)Math.Clamp((int)state.Phase, (int)TrafficPhase.Accepting, (int)TrafficPhase.Sending);
        return new TrafficEncryption { Enabled = enabled, Phase = phase, IsSwitching = true, Force = force };
    }

    /// <summary>What the nodes test once all are in the phase; null if nothing.</summary>
    public static TrafficCheck? TestOf(TrafficEncryption state) => state switch
    {
        { Enabled: true, Phase: TrafficPhase.Accepting } => new() { Phase = state.Phase, TestsTunnels = true },
        { Enabled: false, Phase: TrafficPhase.Sending } => new() { Phase = state.Phase, TestsPlainPaths = true },
        _ => null,
    };

    /// <summary>The state after the nodes' reports on its phase.</summary>
    public static TrafficEncryption Next(StoreView view, TrafficEncryption state, IReadOnlyList<TrafficReport> reports)
    {
        var next = new TrafficEncryption(state) { Obstacle = "" };
        var errors = reports.Where(report => report.Error.Length > 0)
            .Select(report => $"{view.NodeName(report.NodeId)} has not switched: {report.Error}")
            .ToList();
        if (state is { Enabled: true, Phase: TrafficPhase.Accepting })
        {
            var failures = reports.SelectMany(report => report.Failures);
            next.Refusal = Join(TrafficRules.Obstacles(view).Concat(errors).Concat(failures));
            if (next.Refusal.Length > 0)
            {
                next.Enabled = false;
                return next;
            }
        }

        // That node may still send cleartext, which the next phase would drop.
        if (state is { Enabled: true, Phase: TrafficPhase.Sending } && errors.Count > 0)
        {
            next.Obstacle = Join(errors);
            return next;
        }

        var warnings = reports.SelectMany(report => report.Warnings);
        if (state is { Enabled: false, Phase: TrafficPhase.Sending, Force: false } && warnings.Any())
        {
            // These paths fail without the tunnels, which still carry all traffic.
            next.Refusal = Join(warnings);
            next.Enabled = true;
            return next;
        }

        if (state.Phase == (state.Enabled ? TrafficPhase.On : TrafficPhase.Off))
        {
            next.IsSwitching = false;
            var effect = state.Enabled ? "it may accept plain VXLAN" : "other nodes cannot reach its tasks";
            warnings = errors.Select(error => $"{error}; until it has, {effect}");
        }
        else
        {
            next.Phase += state.Enabled ? 1 : -1;
        }

        next.Warnings.AddRange(Shorten(warnings));
        return next;
    }

    private static string Join(IEnumerable<string> texts) => string.Join("; ", Shorten(texts));

    private static IEnumerable<string> Shorten(IEnumerable<string> texts)
    {
        var all = texts.Distinct().ToList();
        var named = all.Take(MaxNamed).Select(text => Truncation.To(MaxText, text));
        return all.Count > MaxNamed ? named.Append($"and {all.Count - MaxNamed} more") : named;
    }
}
