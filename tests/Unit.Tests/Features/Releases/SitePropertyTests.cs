using CsCheck;
using SwarmOrleans.Contracts;
using SwarmOrleans.Testing;
using static SwarmOrleans.Tests.Unit.Releases.ReleaseWorld;
using Outcome = SwarmOrleans.Contracts.Release.Types.Outcome;

namespace SwarmOrleans.Tests.Unit.Releases;

/// <summary>Releases of drawn sites under drawn traffic (REL-14, REL-18). SITE_RUNS sets their number.</summary>
public sealed class SitePropertyTests
{
    private static readonly int Runs =
        int.Parse(Environment.GetEnvironmentVariable("SITE_RUNS") ?? (AreRandom ? "60" : "15"), null);

    [Fact]
    public Task EveryReleaseEnds_NoneSucceedsWithAWorseHomePage_AndNoGoodOneFails() =>
        DrawnSite.Any.Seeded().SampleAsync(CheckAsync, iter: Runs, threads: 1);

    // The world fails a release that does not end within 1,000 seconds.
    private static async Task CheckAsync(DrawnSite site)
    {
        var world = new ReleaseWorld();
        var visitors = new Visitors(world) { TimeoutSeconds = 20 };
        var start = world.Time.GetUtcNow();
        var visit = world.Visit!;
        visitors.Answer = request => site.Answer(request, world.Images("api").Contains("good:2"));
        world.Visit = () =>
        {
            visitors.Targets = site.TargetsAt((int)(world.Time.GetUtcNow() - start).TotalSeconds);
            return visit();
        };
        await world.DeployAsync(Files(site, "good:1", "good:1"));
        await world.PassAsync(20);

        var release = await world.DeployAsync(
            Files(site, site.Damage == Damage.Backend ? "good:1" : "good:2", "good:2"));
        var isHomeWorse = site.IsBad && site.DeadPages.Contains("/");
        Assert.False(isHomeWorse && release.Outcome == Outcome.Succeeded, Describe(release, visitors));
        var isGated = isHomeWorse && site is { Damage: Damage.NewTasks, HasData: false };
        Assert.False(isGated && visitors.Log.Exists(entry => entry.Visit.IsNew), Describe(release, visitors));

        // Visitors can pause during a release, and then fail it afterwards.
        await world.PassAsync(150);
        release = world.History[^1];
        var shouldFail = isHomeWorse || (site.IsBad && site.HasVisitors);
        Assert.True(shouldFail == (release.Outcome != Outcome.Succeeded), Describe(release, visitors));
    }

    private static string Describe(Release release, Visitors visitors)
    {
        var start = release.StartedAt.ToDateTimeOffset();
        var remarks = release.Services.Select(entry => entry.Reason + entry.Warning);
        var visits = visitors.Log.Where(entry => entry.Visit.IsNew)
            .TakeLast(40)
            .Select(entry => $"{(entry.Time - start).TotalSeconds} s: {entry.Visit.Target} {entry.Answer}");
        return $"{release.Outcome} after {release.EndedAt - release.StartedAt}: {string.Concat(remarks)}\n"
            + string.Join(", ", visits);
    }

    private static ServiceSpec[] Files(DrawnSite site, string web, string api) =>
        [site.HasData ? Routed(web).WithData() : Routed(web, site.Replicas), Spec("api", api)];
}
