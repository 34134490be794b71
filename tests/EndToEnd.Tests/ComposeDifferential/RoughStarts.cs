namespace SwarmOrleans.Tests.EndToEnd.ComposeDifferential;

/// <summary>Releases of a project whose services start slowly, or exit until their store is up.</summary>
internal static class RoughStarts
{
    /// <summary>Each version of the file, with the command that deploys it.</summary>
    public static IEnumerable<(Project Project, string Line)> Of(int seed)
    {
        var random = new Random(seed);
        var store = NewServer("db") with { HasNamedVolume = true, StartSeconds = Pick(4, 10), HealthRetries = 60 };
        var client = NewServer("app") with { Store = "db", Dependency = Pick("db", null), IsRouted = true };
        var slow = NewServer("web") with { StartSeconds = Pick(6, 12), IsRouted = Pick(true, true, false) };

        // Without data of its own or of a dependency, a routed service that turns unhealthy is rolled back.
        var project = new Project($"rough{seed}", [store, WithData(client), WithData(slow)]);
        yield return (project, "up -d");

        int[] changes = [0, 1, 2];
        random.Shuffle(changes);
        foreach (var change in changes)
        {
            project = change switch
            {
                0 => project with { Password = project.Password + 1, Servers = [.. project.Servers.Select(Next)] },
                1 => project.With(Next(Pick([.. project.Servers]))),
                _ => project,
            };
            var line = change == 2
                ? Pick("restart", "up -d --force-recreate", "scale app=2")
                : Pick("up -d", "up --wait");
            yield return (project, line);
        }

        Server NewServer(string key) => new(key, Pick("always", "unless-stopped", "on-failure"))
        {
            StartSeconds = Pick(0, 5),
            HasHealthCheck = Pick(true, false),
            HealthRetries = Pick(2, 60),
        };

        Server WithData(Server server) => Pick(
            server with { HasNamedVolume = true },
            server with { HasImageVolume = true },
            server with { Dependency = "db" },
            server with { HealthRetries = 60 });

        T Pick<T>(params T[] choices) => choices[random.Next(choices.Length)];
    }

    private static Server Next(Server server) => server with { Version = server.Version + 1 };
}
