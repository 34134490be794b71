using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Contexts;

/// <summary>A named way to reach a swarm.</summary>
/// <param name="Name">The name.</param>
/// <param name="Endpoints">ssh:// URLs, or manager addresses for mTLS.</param>
/// <param name="Directory">Where its files are, such as the client certificate.</param>
internal sealed record SwarmContext(string Name, IReadOnlyList<string> Endpoints, string Directory)
{
    private static readonly TimeSpan WarningPeriod = TimeSpan.FromDays(30);

    public bool IsSsh => Endpoints.Any(e => e.StartsWith("ssh://", StringComparison.Ordinal));

    /// <summary>Validates the context. The handler connects on first use.</summary>
    /// <param name="warnings">Told if the client certificate expires soon, or a manager is not trusted.</param>
    /// <param name="follows">Whether it also uses, and stores, the managers that the swarm names.</param>
    public HttpMessageHandler CreateHandler(TextWriter? warnings = null, bool follows = false)
    {
        try
        {
            var followed = follows ? new FollowedManagers(this) : null;
            if (!IsSsh)
            {
                var connector = new LoginConnector(Endpoints.Concat(followed?.Endpoints ?? []), Directory);
                var left = connector.ExpiresAt - TimeProvider.System.GetUtcNow();
                if (left > TimeSpan.Zero && left < WarningPeriod)
                {
                    warnings?.WriteLine(
                        $"Warning: the client certificate of context {Name} expires at {connector.ExpiresAt:u}; "
                        + "an operator can issue another with \"swarmctl login create\"");
                }

                var handler = connector.CreateHandler();
                handler.ActivityHeadersPropagator = null;
                return followed is null ? handler : new ManagerListHandler(handler, followed);
            }

            return CreateSshHandler(followed, warnings ?? TextWriter.Null);
        }
        catch (Exception e) when (e is FormatException or IOException or UnauthorizedAccessException)
        {
            throw new CommandException($"context {Name}: {e.Message}");
        }
    }

    private HttpMessageHandler CreateSshHandler(FollowedManagers? followed, TextWriter warnings)
    {
        var time = TimeProvider.System;
        if (followed is null)
        {
            var managers = Endpoints.Select(url => new SshManager(url)).ToList();
            return new SshFailover(new ManagerRace(managers, new ClusterPin(Directory), warnings, time).ChooseAsync);
        }

        var race = new FollowingRace(
            this, followed, (url, isFromSwarm) => new SshManager(url, isFromSwarm), warnings, time);
        return new ManagerListHandler(new SshFailover(race.ChooseAsync), followed);
    }
}
