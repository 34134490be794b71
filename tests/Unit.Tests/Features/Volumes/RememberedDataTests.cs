using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Testing;

namespace SwarmOrleans.Tests.Unit.Admitting;

/// <summary>What a project knows of its data between <c>down</c> and <c>up</c>, and when its tasks wait.</summary>
public sealed class RememberedDataTests : DataTest
{
    private const string Renamed = "volumes: ['next:/data']";

    [Theory]
    [Covers("VOL-31")]
    [InlineData(Named, "shop_data")]
    [InlineData(Bound, "/srv/db")]
    [InlineData(Anonymous, "/data")]
    public async Task Down_RemembersTheData_UntilItsVolumesFlag(string keys, string name)
    {
        await StartWithRowAsync(keys);
        await ComposeAsync("down");

        var refused = await TryUpAsync(Renamed);
        Assert.Contains($"swarmorleans.leave-data={name}\"", refused.Text);
        Assert.Null(Swarm.Service("db"));
        await UpAsync(keys);
        Assert.Equal(Row, Read());

        await ComposeAsync("down --volumes");
        Assert.Empty(View.All<StackOrder>().SelectMany(row => row.RemovedServices));
        await UpAsync(Renamed);
        Assert.Empty(Read());
    }

    [Theory]
    [InlineData(Named)]
    [InlineData(Anonymous)]
    public async Task DownWithVolumes_AfterAPlainOne_LetsTheProjectStartEmpty(string keys)
    {
        await StartWithRowAsync(keys);
        await ComposeAsync("down");

        await ComposeAsync("down --volumes");

        await UpAsync(keys);
        Assert.Empty(Read());
    }

    [Theory]
    [InlineData(Anonymous, Anonymous, "/data")]
    [InlineData(Named, Renamed, "shop_data")]
    public async Task RenamedService_OnOtherData_IsRefused_UntilItNamesTheData(string keys, string next, string name)
    {
        await StartWithRowAsync(keys);
        await ComposeAsync("down");

        var refused = await TryFileAsync($"store: {{image: 'good:1', {next}}}");

        Assert.Contains("would start without the data that shop_db has in", refused.Text);
        Assert.Null(Swarm.Service("store"));
        await TryFileAsync($"store: {{image: 'good:1', {next}, {Leaving(name)}}}");
        Assert.Single(Swarm.Serving("store"));
    }

    [Fact]
    public async Task Update_AfterAFreshCheckout_KeepsTheRunningTask()
    {
        await StartWithRowAsync(Bound);
        var running = Serving.Id;
        Disks.CheckOut("/srv/db");
        await PassAsync(5);

        await TryUpAsync($"{Bound}, init: true");

        Assert.Equal(running, Serving.Id);
        Assert.Contains("is no longer the directory with its data", Last.Reason);
    }

    [Fact]
    public async Task Rollback_AfterTheDataHasMovedToAnotherPath_IsRefused()
    {
        await StartWithRowAsync(Named);
        await UpAsync($"volumes: ['next:/other'], {Leaving("shop_data")}");
        await WriteAsync("/other");

        var refusal = Assert.Throws<UseCaseException>(() => AttachmentRules.Keep(
            Swarm.Service("db").PreviousSpec.Clone(), RemovedServices.DataOf(View, Swarm.Service("db"))));

        Assert.Contains("would use the data that was left in /data", refusal.Message);
    }

    [Fact]
    public async Task DownOfOneService_ForgetsOnlyItsData()
    {
        const string Other = "web: {image: 'good:1', volumes: ['/srv/web:/data']}";
        await TryFileAsync($"db: {{image: 'good:1', {Bound}}}, {Other}");
        Disks.Write(Swarm.Serving("web").Single(), "/data/rows", Row);
        await WriteAsync();
        await ComposeAsync("down");

        await ComposeAsync("down --volumes web");

        Assert.Equal("shop_db", Assert.Single(View.Find<StackOrder>("shop")!.RemovedServices).Spec.Annotations.Name);
    }

    [Fact]
    public async Task AnonymousVolumes_ReturnEachTime_ExceptAtScratchPaths()
    {
        const string Keys = "volumes: [/data, /app/node_modules]";
        await StartWithRowAsync(Keys);
        for (var round = 0; round < 2; round++)
        {
            await WriteAsync("/app/node_modules");
            await ComposeAsync("down");
            await UpAsync(Keys);
            Assert.Equal((Row, ""), (Read(), Read("/app/node_modules")));
        }

        await WriteAsync("/app/node_modules");
        await UpAsync($"{Keys}, init: true");
        Assert.Equal((Row, Row), (Read(), Read("/app/node_modules")));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Renewal_NeedsNoLabel_AndKeepsNamedVolumes(bool isDown)
    {
        const string Keys = "volumes: [/data, 'data:/named']";
        await StartWithRowAsync(Keys);
        await WriteAsync("/named");
        await (isDown ? ComposeAsync("down") : Task.CompletedTask);

        await UpAsync(Keys, "-V");

        Assert.Equal(("", Row), (Read(), Read("/named")));
    }

    [Theory]
    [InlineData(Named, true)]
    [InlineData(Named, false)]
    [InlineData(Anonymous, true)]
    [InlineData(Anonymous, false)]
    public async Task PrunedVolume_IsWaitedFor_UntilItIsBackOrReleased(string keys, bool returns)
    {
        await StartWithRowAsync(keys);
        var volume = Assert.Single(View.All<VolumeClaim>()).Volume;
        await ComposeAsync("down");
        var putBack = Disks.Delete(volume);
        await PassAsync(5);

        await UpAsync(keys);

        var error = Wanted.Status.Err;
        Assert.Equal(Release.Types.Outcome.Failed, Last.Outcome);
        Assert.Contains($"is missing; mount its disk and restart the engine, {RestoreOf(volume)}", error);
        if (returns)
        {
            putBack();
        }

        await (returns ? PassAsync(10) : FollowAsync(error, "volume release"));
        Assert.Equal(returns ? Row : "", Read());
    }

    [Theory]
    [InlineData(false, false, "/srv/db on a is gone")]
    [InlineData(false, true, "/srv/db on a is gone")]
    [InlineData(true, false, "/srv/db on a has been replaced")]
    [InlineData(true, true, "/srv/db on a has been replaced")]
    public async Task LostDirectory_IsWaitedFor_UntilItIsBackOrClaimed(bool hasFiles, bool returns, string words)
    {
        await StartWithRowAsync(Bound);
        await ComposeAsync("down");
        var putBack = Disks.Delete("/srv/db");
        if (hasFiles)
        {
            Disks.CheckOut("/srv/db");
        }

        await UpAsync(Bound);

        var error = Wanted.Status.Err;
        Assert.Equal(Release.Types.Outcome.Failed, Last.Outcome);
        Assert.Contains(words, error);
        Assert.Contains(RestoreOf("/srv/db"), error);
        Assert.Contains(words, Status());
        if (returns)
        {
            putBack();
        }

        await (returns ? PassAsync(10) : FollowAsync(error, "volume claim"));
        Assert.Equal(returns ? Row : "", Read());
    }

    [Theory]
    [InlineData(false, "down")]
    [InlineData(true, "down --volumes")]
    public async Task FreshCheckout_IsAccepted_IfNothingWasWrittenOrRemembered(bool writes, string down)
    {
        Disks.CheckOut("/srv/db");
        await (writes ? StartWithRowAsync(Bound) : UpAsync(Bound));
        await ComposeAsync(down);
        Disks.CheckOut("/srv/db");

        await UpAsync(Bound);

        Assert.Empty(Read());
    }

    [Theory]
    [InlineData(FrontEnd.Stack, Named, "/data", true)]
    [InlineData(FrontEnd.Stack, Bound, "/data", true)]
    [InlineData(FrontEnd.Stack, $"{Named}, deploy: {{labels: [swarmorleans.volume-affinity=prefer]}}", "/data", false)]
    [InlineData(FrontEnd.Stack, "volumes: ['data:/var/cache/app']", "/var/cache/app", false)]
    [InlineData(FrontEnd.Stack, Anonymous, null, false)]
    [InlineData(FrontEnd.Compose, Anonymous, "/data", true)]
    [InlineData(FrontEnd.Compose, $"{Anonymous}, {Routed}", "/data", true)]
    [InlineData(FrontEnd.Compose, Anonymous, null, false)]
    [InlineData(FrontEnd.Compose, "volumes: [/tmp]", "/tmp", false)]
    [InlineData(FrontEnd.Compose, $"{Anonymous}, command: redis-server", "/data", false)]
    public async Task Outage_MakesATaskWait_OnlyForData(FrontEnd front, string keys, string? written, bool waits)
    {
        Front = front;
        keys += ", restart: always";
        await (written is null ? UpAsync(keys) : StartWithRowAsync(keys, written));
        AddNode("b");

        SetState("a", NodeStatus.Types.State.Down);
        await PassAsync(400);

        Assert.DoesNotContain(Swarm.Serving("db"), task => waits && task.NodeId == "b");
        SetState("a", NodeStatus.Types.State.Ready);
        await PassAsync(30);
        Assert.Equal(waits ? ("a", Row) : ("b", ""), (Serving.NodeId, Read()));
    }

    private static string RestoreOf(string volume) =>
        $"restore its backup with \"swarmctl volume restore {volume} --from-backup latest --node a --force\"";
}
