using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Routes;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Ingress;

/// <summary>Holds the response to a change until the proxies enforce the protection of its routes.</summary>
public sealed class ProtectionCheck
{
    private const int Parallelism = 64;
    private const int MaxNames = 20;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan MinPause = TimeSpan.FromMilliseconds(50);

    private readonly ISwarmStore _store;
    private readonly Ask _ask;
    private readonly TimeProvider _time;

    internal ProtectionCheck(ISwarmStore store, Ask ask, TimeProvider time)
    {
        _store = store;
        _ask = ask;
        _time = time;
    }

    internal delegate Task<ProtectionState> Ask(
        StoreView view, Node node, IReadOnlyList<Service> services, CancellationToken cancellationToken);

    /// <summary>Unchanged services count too, so that a repeated command cannot succeed too early.</summary>
    /// <param name="ids">Of the objects that a request has written or kept.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <param name="releaseId">The release that fails with the command.</param>
    /// <returns>A warning that names the proxies that cannot be asked.</returns>
    /// <exception cref="UseCaseException">A proxy serves routes without the protection.</exception>
    internal async Task<string[]> ConfirmAsync(
        IReadOnlyList<string> ids, CancellationToken cancellationToken, string? releaseId = null)
    {
        var view = _store.Current;
        var services = ProtectedAmong(view, ids);
        if (services.Count == 0)
        {
            return [];
        }

        var start = _time.GetTimestamp();
        var nodes = view.All<Node>().Where(node => ProxyItems.IsProxyNode(view.IngressConfig, node)).ToList();
        var states = new ProtectionState[nodes.Count];
        var options = new ParallelOptions
        {
            MaxDegreeOfParallelism = Parallelism,
            CancellationToken = cancellationToken,
        };
        await Parallel.ForAsync(
            0, nodes.Count, options, async (i, stop) => states[i] = await WaitAsync(nodes[i], ids, start, stop));

        var names = nodes.Index().ToLookup(node => states[node.Index], node => node.Item.DisplayName());
        var subject = List(services.Select(service => service.Spec.Annotations.Name));
        var unknown = $"the ingress proxy on {List(names[ProtectionState.Unknown])} is unreachable; if it runs, "
            + $"it serves {subject} with the protection that it last received";
        string[] warnings = names.Contains(ProtectionState.Unknown) ? [unknown] : [];
        if (names.Contains(ProtectionState.Lacking))
        {
            var error = $"the change is stored, but the ingress proxy on {List(names[ProtectionState.Lacking])} has "
                + $"not applied the protection of {subject}, and may serve its routes openly; make sure that swarmd "
                + "runs there and reaches a manager, which applies it";
            await FailAsync(releaseId, error, cancellationToken);
            throw UseCaseException.Precondition(string.Join("; ", warnings.Prepend(error)));
        }

        return warnings;
    }

    private static List<Service> ProtectedAmong(StoreView view, IEnumerable<string> ids) =>
        [.. ids.Select(view.Find<Service>).OfType<Service>().Where(s => ProtectionDigest.Of(s) is not null)];

    private static string List(IEnumerable<string> names)
    {
        var sorted = names.Order(StringComparer.Ordinal).ToList();
        var more = sorted.Count > MaxNames ? $" and {sorted.Count - MaxNames} more" : "";
        return string.Join(", ", sorted.Take(MaxNames)) + more;
    }

    // Its judge sees only tasks, and may have let it succeed meanwhile.
    private async Task FailAsync(string? releaseId, string reason, CancellationToken cancellationToken)
    {
        for (var attempt = 0; attempt < 3 && _store.Current.Find<Release>(releaseId ?? "") is { } stored; attempt++)
        {
            var failed = new Release(stored) { Outcome = Release.Types.Outcome.Failed, Reason = reason };
            failed.EndedAt = _time.GetUtcNow().ToTimestamp();
            if (stored.Outcome is not (Release.Types.Outcome.Running or Release.Types.Outcome.Succeeded)
                || (await _store.CommitAsync(new StoreTransaction().Update(failed), cancellationToken)).IsCommitted)
            {
                return;
            }
        }
    }

    private async Task<ProtectionState> WaitAsync(
        Node node, IReadOnlyList<string> ids, long start, CancellationToken cancellationToken)
    {
        while (true)
        {
            // A later change takes the place of this one.
            var view = _store.Current;
            var state = await _ask(view, node, ProtectedAmong(view, ids), cancellationToken);
            var elapsed = _time.GetElapsedTime(start);
            if (state != ProtectionState.Lacking || elapsed >= Patience)
            {
                return state;
            }

            await Task.Delay(MinPause + (elapsed / 10), _time, cancellationToken);
        }
    }
}
