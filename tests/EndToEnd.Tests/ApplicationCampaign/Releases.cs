using System.Globalization;
using SwarmOrleans.Contracts;
using SwarmOrleans.Lab.Hosts;

namespace SwarmOrleans.Tests.EndToEnd.ApplicationCampaign;

/// <summary>Makes releases and rollbacks, and knows which source the site must serve.</summary>
internal sealed class Releases(Host client, Operator @operator, History history)
{
    // By the swarm's numbers, which differ from the sources'. The swarm keeps only the last ten.
    private readonly Dictionary<ulong, int> _sources = [];
    private int _lastSource;
    private int _lastGoodSource;

    /// <summary>The source that must serve alone; null after a command that did not exit with 0.</summary>
    public int? Served { get; private set; }

    /// <returns>True if the command exited with 0.</returns>
    public async Task<bool> ReleaseAsync(CommandKind kind)
    {
        _lastSource++;
        await Project.WriteAsync(client, _lastSource, kind);
        var hasSucceeded = await @operator.RunAsync($"compose up --build --message {_lastSource}");
        Served = hasSucceeded ? _lastSource : null;
        if (kind == CommandKind.Release)
        {
            _lastGoodSource = _lastSource;
            return hasSucceeded;
        }

        if (hasSucceeded)
        {
            history.Violation($"{kind} {_lastSource} exited with 0");
        }

        // The team reverts its mistake.
        await Project.WriteAsync(client, _lastGoodSource);
        return false;
    }

    /// <returns>True if the command exited with 0.</returns>
    public async Task<bool> RollBackAsync()
    {
        Served = null;
        return await @operator.RunAsync("compose rollback");
    }

    /// <summary>Waits until a manager answers. If the last release has succeeded, it must serve.</summary>
    public Task ReadHistoryAsync() => history.ExpectAsync("the history can be read", async () =>
    {
        var releases = await @operator.QueryAsync<Release>("compose history");
        foreach (var release in releases)
        {
            var isNamed = int.TryParse(release.Message, CultureInfo.InvariantCulture, out var source);
            if (isNamed || _sources.TryGetValue(release.RollbackTo, out source))
            {
                _sources[release.Number] = source;
            }
        }

        var last = releases.Last(release => !release.IsForRun);
        if (last.Outcome == Release.Types.Outcome.Succeeded && _sources.TryGetValue(last.Number, out var served))
        {
            Served = served;
        }
        else if (last.RollbackTo > 0)
        {
            // A remedy has begun it.
            Served = null;
        }

        return true;
    });
}
