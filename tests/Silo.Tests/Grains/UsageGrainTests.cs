using Orleans.Core.Internal;
using SwarmOrleans.Contracts;
using SwarmOrleans.GrainInterfaces;
using SwarmOrleans.Silo.Stats;

namespace SwarmOrleans.Tests.Silo.Grains;

public sealed class UsageGrainTests(OneSilo silo) : IClassFixture<OneSilo>
{
    private IGrainFactory Grains => silo.Cluster.Grains;

    [Fact]
    public async Task Reports_ReachAllThreeGrains_OutsideRaft_AndExpire()
    {
        var (web, grain) = (Samples.NewService("web"), Grains.GetGrain<IServiceUsageGrain>("web"));
        await silo.Test.CreateAsync(web, Samples.NewTask(web, "a", TaskState.Running, "n1"), Samples.NewTask(web, "b", TaskState.Running, "n2"));
        var version = silo.Test.Store.Current.Version;
        await ReportAsync("n1", Usage("a", 10));
        await ReportAsync("n2", Usage("b", 20));

        // A node cannot speak for another node's task.
        await ReportAsync("n2", Usage("a", 999));

        var row = UsageRows.OfService(silo.Test.Store.Current, web, await grain.GetCurrentAsync());
        Assert.Equal((30L, 2U, 2UL, false), (row.Usage.NanoCpus, row.MeasuredTasks, row.OomKills, row.Usage.HasSentBytesPerSecond));
        Assert.Equal(10, Assert.Single((await Grains.GetGrain<ITaskUsageGrain>("a").GetUsageAsync()).Points).NanoCpus);
        Assert.Equal(500, (await Grains.GetGrain<INodeUsageGrain>("n1").GetCurrentAsync()).Total?.NanoCpus);
        Assert.Equal(version, silo.Test.Store.Current.Version);

        silo.Time.Advance(TimeSpan.FromSeconds(16));
        Assert.Empty((await grain.GetCurrentAsync()).Tasks);
    }

    [Fact]
    public async Task Samples_AreBounded_AndSavedOnceAMinute_ForTheNextActivation()
    {
        var (db, grain) = (Samples.NewService("db"), Grains.GetGrain<IServiceUsageGrain>("db"));
        await silo.Test.CreateAsync(db, Samples.NewTask(db, "c", TaskState.Running, "n3"));
        for (var second = 0; second < 1020; second += 5)
        {
            await ReportAsync("n3", Usage("c", second));
            silo.Time.Advance(UsageSampling.Period);
        }

        await grain.Cast<IGrainManagementExtension>().DeactivateOnIdle(TestContext.Current.CancellationToken);
        var shard = Grains.GetGrain<INodeUsageShardGrain>(NodeUsageShard.KeyOf("n3"));
        await shard.Cast<IGrainManagementExtension>().DeactivateOnIdle(TestContext.Current.CancellationToken);
        var (service, task) = ((await grain.GetUsageAsync()).Points, (await Grains.GetGrain<ITaskUsageGrain>("c").GetUsageAsync()).Points);
        Assert.Equal((180, 960L, 60, 960L), (service.Length, service[^1].NanoCpus, task.Length, task[^1].NanoCpus));
    }

    [Fact]
    public async Task Requests_CountForTheirRoute_AndForTheCurrentCanaryOnly()
    {
        var shop = Samples.NewService("shop").With(s => s.Spec.Routes.Add(new ServiceRoute { Host = "shop.test" }));
        await silo.Test.CreateAsync(
            shop.With(s => s.Canary = new CanaryStatus { SpecVersion = 7 }),
            Samples.NewNode("n4"),
            new IngressConfig { Id = IngressConfig.RowId, Spec = new() { Enabled = true } });
        static RequestCounts Counts(ulong canary, string route = "shop.test") =>
            new() { ServiceId = "shop", Route = route, CanaryId = canary, Requests = 30, Errors = 15, LatencyBuckets = { 0, 0, 0, 30, new ulong[12] } };
        await ReportAsync("no-proxy", new UsageReport { Requests = { Counts(7) } });
        await ReportAsync("n4", new UsageReport { Requests = { Counts(0), Counts(6), Counts(7), Counts(8), Counts(7, "other.test") } });
        silo.Time.Advance(TimeSpan.FromSeconds(30));

        var grain = Grains.GetGrain<IServiceUsageGrain>("shop");
        Assert.Equal(new CanaryRequests(7, 60, 30), await grain.GetCanaryRequestsAsync(7));
        Assert.Equal(new CanaryRequests(9), await grain.GetCanaryRequestsAsync(9));
        Assert.Equal([(8f, 4f, 6f), (0, 0, float.NaN)], (await grain.GetRequestsAsync("shop.test")).Select(p => (p.Requests, p.Errors, p.Median)));
    }

    private static UsageReport Usage(string taskId, long nanoCpus) =>
        new() { Host = new() { NanoCpus = 500 }, Tasks = { new TaskUsage { TaskId = taskId, Usage = new() { NanoCpus = nanoCpus }, OomKills = 1 } } };

    private Task ReportAsync(string nodeId, UsageReport report)
    {
        var collector = new UsageCollector(silo.Test.Store, () => Grains, silo.Time);
        collector.Add(nodeId, report);
        return collector.FlushAsync(TestContext.Current.CancellationToken);
    }
}
