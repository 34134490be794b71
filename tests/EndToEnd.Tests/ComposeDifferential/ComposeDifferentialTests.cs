using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;
using SwarmOrleans.Lab.Engines;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd.ComposeDifferential;

/// <summary>
/// Random projects live the same life with Docker Compose and with swarmctl. DIFFERENTIAL_SEEDS chooses them, as in
/// 7, 1-20 or 3,5.
/// </summary>
public sealed partial class ComposeDifferentialTests : LabTest
{
    private const string DefaultSeeds = "14";

    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task Project_LivesAsWithDockerCompose()
    {
        var seeds = ReadSeeds("DIFFERENTIAL_SEEDS", DefaultSeeds);
        LabImage[] images = [Project.Image, Project.ImageWithVolume];
        await StartAsync(new LabOptions { Hosts = 1, ClientEngine = true, Images = images }, "docker-compose");
        var version = await Client.RunAsync("docker-compose", "version", "--short");
        Assert.SkipWhen(version.StartsWith("1.", StringComparison.Ordinal), "needs docker-compose 2 or later");

        var failures = new List<string>();
        foreach (var seed in seeds)
        {
            if (await RunAsync(new Scenario(seed)) is { } failure)
            {
                failures.Add(failure);
            }
        }

        Assert.True(failures.Count == 0, string.Join("\n\n", failures));
    }

    [Fact]
    [Trait(Tier.Trait, Tier.Fast)]
    public void Manual_ListsTheIntendedDifferences()
    {
        var page = File.ReadAllText(
            Path.Combine(BuiltPrograms.Repository, "docs/reference/deployments/compose-differences.md"));

        Assert.Equal(
            IntendedDifference.All.Select(difference => difference.Text),
            ListItem().Matches(page).Select(item => item.Groups[1].Value));
    }

    [Fact]
    [Trait(Tier.Trait, Tier.Fast)]
    public void Seed_DecidesTheScenario()
    {
        Assert.Equal(new Scenario(7).ToString(), new Scenario(7).ToString());
        Assert.NotEqual(new Scenario(7).Steps, new Scenario(8).Steps);
    }

    [Theory]
    [Trait(Tier.Trait, Tier.Fast)]
    [InlineData("kill -9", "docker stop", "restart the engine", "edit: a new version", "the migration fails")]
    [InlineData("compose stop", "compose start", "compose restart", "compose down -v", "compose rm", "compose run")]
    [InlineData("--wait", "--no-deps", "--scale", "--force-recreate", "--renew-anon-volumes")]
    [InlineData("compose scale", "compose port", "-T -v", "--env-from-file")]
    public void ExtendedSeeds_HaveEveryKindOfStep(params string[] kinds)
    {
        var seeds = Enumerable.Range(1, 20).Concat(Enumerable.Range(Scenario.FirstWideSeed, 6));
        var steps = string.Join('\n', seeds.SelectMany(seed => new Scenario(seed).Steps));

        Assert.All(kinds, kind => Assert.Contains(kind, steps, StringComparison.Ordinal));
    }

    internal static List<int> ReadSeeds(string variable, string defaults)
    {
        var text = Environment.GetEnvironmentVariable(variable) is { Length: > 0 } set ? set : defaults;
        var seeds = new List<int>();
        foreach (var range in text.Split(','))
        {
            Assert.True(SeedRange().IsMatch(range), $"{variable} must be like 7, 1-20 or 3,5, not '{text}'");
            var ends = range.Split('-').Select(end => int.Parse(end, CultureInfo.InvariantCulture)).ToList();
            seeds.AddRange(Enumerable.Range(ends.Min(), ends.Max() - ends.Min() + 1));
        }

        return seeds;
    }

    [GeneratedRegex(@"^- \*\*(.+?)\*\*", RegexOptions.Multiline)]
    private static partial Regex ListItem();

    [GeneratedRegex(@"\A[0-9]{1,6}(-[0-9]{1,6})?\z")]
    private static partial Regex SeedRange();

    private async Task<string?> RunAsync(Scenario scenario)
    {
        var watch = Stopwatch.StartNew();
        var comparison = new Comparison(Lab, scenario);
        var failure = await comparison.RunAsync();
        var log = Path.Combine(Lab.LogDirectory, $"seed{scenario.Seed}.log");
        await File.WriteAllTextAsync(log, $"{scenario}\n{comparison.Log}\n{failure}\n");
        if (failure is not null)
        {
            await Lab.SaveReportAsync($"seed{scenario.Seed}-state");
        }

        var seen = IntendedDifference.All.Index()
            .Where(difference => comparison.Seen.Contains(difference.Item))
            .Select(difference => difference.Index + 1);
        TestContext.Current.TestOutputHelper?.WriteLine(
            $"seed {scenario.Seed}: {watch.Elapsed.TotalSeconds:0} s, "
            + (failure ?? $"the same but for the intended differences [{string.Join(", ", seen)}]"));
        await comparison.CleanUpAsync();
        return failure is null ? null : $"{failure}\n{scenario}\nThe output of each step is in {log}";
    }
}
