using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd.ComposeDifferential;

/// <summary>
/// Restarts and exit statuses depend on timing when services start roughly, so only the outcome is compared.
/// SERVING_SEEDS chooses the projects.
/// </summary>
[Trait(Tier.Trait, Tier.Extended)]
public sealed class ServingDifferentialTests : LabTest
{
    private const int SettleSeconds = 120;

    [Fact]
    public async Task ProjectThatServesWithDockerCompose_ServesOnceItsReleaseHasEnded()
    {
        var seeds = ComposeDifferentialTests.ReadSeeds("SERVING_SEEDS", "1-6");
        await StartAsync(
            new LabOptions { Hosts = 1, ClientEngine = true, Images = [Project.Image, Project.ImageWithVolume] },
            "docker-compose");
        var failures = new List<string>();
        foreach (var seed in seeds)
        {
            var releases = RoughStarts.Of(seed).ToList();
            var compose = new Site(Client, "docker-compose", releases[0].Project);
            var swarm = new Site(Hosts[0], "swarmctl compose", releases[0].Project);
            foreach (var (project, line) in releases)
            {
                var failure = await CompareAsync(compose, swarm, project, line);
                TestContext.Current.TestOutputHelper?.WriteLine($"seed {seed}, {line}: {failure ?? "both serve"}");
                if (failure is not null)
                {
                    failures.Add($"seed {seed}, {line}");
                    break;
                }
            }

            await Task.WhenAll(compose.CleanUpAsync(), swarm.CleanUpAsync());
        }

        Assert.Empty(failures);
    }

    private static async Task<string?> CompareAsync(Site compose, Site swarm, Project project, string line)
    {
        await Task.WhenAll(compose.WriteAsync(project), swarm.WriteAsync(project));
        var results = await Task.WhenAll(compose.ComposeAsync(line), swarm.ComposeAsync(line));
        var expected = await UntilServingAsync(compose, project, replicas: null);
        try
        {
            await Wait.UntilAsync("the release ends", HasEndedAsync, SettleSeconds);
            await UntilServingAsync(swarm, project, expected);
            return null;
        }
        catch (LabException e)
        {
            var history = await swarm.ComposeAsync("history");
            return $"{e.Message}\n{project}{results[1].StandardError}{history.StandardOutput}";
        }

        async Task<bool> HasEndedAsync()
        {
            var history = await swarm.ComposeAsync("history --output json");
            return history.IsSuccess
                && history.StandardOutput.Lines().All(json => Contracts.Release.Parser.ParseJson(json).EndedAt != null);
        }
    }

    /// <returns>The service and version of each replica, once every service answers at its name.</returns>
    private static async Task<string> UntilServingAsync(Site site, Project project, string? replicas)
    {
        var found = "";
        await Wait.UntilAsync($"the project serves on {site.Host}", IsServingAsync, SettleSeconds);
        return found;

        async Task<bool> IsServingAsync()
        {
            var running = await site.SettledAsync();
            found = string.Join(", ", running.Select(container => $"{container.Key} {container.Version}"));
            if (replicas is not null && found != replicas)
            {
                throw new LabException($"{replicas} with Compose, {found} with swarmctl");
            }

            var names = await site.ResolveAsync(running);
            return project.Servers.All(s => names.GetValueOrDefault(new Fact(s.Key, Aspect.Name)) == s.Key);
        }
    }
}
