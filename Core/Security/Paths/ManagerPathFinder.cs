using Microsoft.Extensions.Logging;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Security;

/// <summary>Probes the addresses of managers, and keeps the best that works in <see cref="ManagerPaths"/>.</summary>
public sealed partial class ManagerPathFinder(SecurityConfig security, ILogger logger)
{
    private readonly ManagerPaths _paths = security.Paths;
    private readonly long _startedAt = security.Time.GetTimestamp();

    /// <summary>Probes each manager at least once, which tells it this node's address outside any NAT.</summary>
    public bool AnnouncesItself { get; init; }

    internal Func<string, CancellationToken, Task<PathProof?>> Probe { get; init; } = security.ProbeAsync;

    private TimeSpan Now => security.Time.GetElapsedTime(_startedAt);

    private List<KnownManager> Others => [.. _paths.All.Where(m => m.NodeId != security.Current.Self.NodeId)];

    /// <summary>Runs until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var searches = new Dictionary<string, ManagerPathSearch>();
        while (true)
        {
            _paths.Save();
            var others = Others;
            searches = others.ToDictionary(m => m.NodeId, m => SearchOf(m, searches.GetValueOrDefault(m.NodeId)));
            var wait = others.Min(DueIn) ?? TimeSpan.FromHours(1);
            if (wait > TimeSpan.Zero)
            {
                var rounded = TimeSpan.FromMilliseconds(Math.Ceiling(wait.TotalMilliseconds));
                await _paths.Changed.WaitAsync(rounded, security.Time, cancellationToken);
                continue;
            }

            var due = others.Where(m => DueIn(m) <= TimeSpan.Zero);
            await Task.WhenAll(due.Select(m => SearchAsync(m, searches[m.NodeId], cancellationToken)));
        }

        TimeSpan? DueIn(KnownManager m) => searches[m.NodeId].DueIn(m, _paths.UnansweredFor(m), Now);
    }

    /// <summary>For a manager that is about to join: asks one manager for the rest, and finds a path to each.</summary>
    /// <param name="addresses">host:port of managers.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <returns>Those that have answered, the one that was asked first.</returns>
    public async Task<IReadOnlyList<PathProof>> DiscoverAsync(
        IEnumerable<string> addresses, CancellationToken cancellationToken)
    {
        foreach (var path in addresses.Select(_paths.Resolve).OrderByDescending(path => path == _paths.Join?.Address))
        {
            if (await Probe(path, cancellationToken) is not { } first)
            {
                continue;
            }

            _paths.Update(first.Response?.Managers ?? []);
            var withChoice = Others.Where(m => _paths.CandidatesOf(m).Count > 1);
            var proofs = await Task.WhenAll(withChoice.Select(
                m => SearchAsync(m, SearchOf(m, null), cancellationToken)));
            return [.. proofs.OfType<PathProof>().Append(first).OrderByDescending(p => p.NodeId == first.NodeId)];
        }

        return [];
    }

    private ManagerPathSearch SearchOf(KnownManager manager, ManagerPathSearch? earlier)
    {
        var candidates = _paths.CandidatesOf(manager);
        if (earlier is not null && earlier.Candidates.SequenceEqual(candidates))
        {
            return earlier;
        }

        return new ManagerPathSearch(candidates, AnnouncesItself);
    }

    private async Task<PathProof?> SearchAsync(
        KnownManager manager, ManagerPathSearch search, CancellationToken cancellationToken)
    {
        var proof = await FindAsync(manager, search.Candidates, cancellationToken);
        _paths.ForgetDials(manager);
        if (proof is null)
        {
            _paths.NoteDown(manager);
        }

        if (!search.Accept(manager, proof?.Path, Now, _paths.WasUp(manager)))
        {
            return null;
        }

        _paths.Adopt(manager, proof!.Path);
        if (proof.Path != manager.Path)
        {
            LogPath(logger, manager.Address, proof.Path);
        }

        return proof;
    }

    private async Task<PathProof?> FindAsync(
        KnownManager manager, List<string> candidates, CancellationToken cancellationToken)
    {
        var speaksRaft = security.Current.Self.Role == NodeRole.Manager;
        foreach (var candidate in candidates)
        {
            var proof = await Probe(candidate, cancellationToken);

            // A clone, or a manager that has moved, has the same certificate but is another member of the Raft group.
            var isOtherMember = speaksRaft && proof?.Response is { } response && response.Addr != manager.Address;
            if (proof?.NodeId == manager.NodeId && !isOtherMember)
            {
                return proof;
            }
        }

        return null;
    }

    [LoggerMessage(7080, LogLevel.Information, "dialing manager {Address} at {Path}")]
    private static partial void LogPath(ILogger logger, string address, string path);
}
