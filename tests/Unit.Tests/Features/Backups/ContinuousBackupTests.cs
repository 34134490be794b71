using Google.Protobuf.WellKnownTypes;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Web;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Nodes;
using SwarmOrleans.Web.History;
using SwarmOrleans.Web.Problems;

namespace SwarmOrleans.Tests.Unit.Remedies;

public sealed class ContinuousBackupTests : BackupWorldTest
{
    [Fact]
    public async Task Stream_IsOffUnlessAskedFor_AndOutlivesOtherSettings()
    {
        await StartAsync("");
        Assert.Empty(View.All<WalStream>());
        Assert.Matches(@"db +since \S+ +its backups", await CtlAsync("backup ls"));

        await EnableAsync("/target --continuous");
        await EnableAsync("/target --keep-last 20");
        var listing = await CtlAsync("backup ls");
        Assert.Matches(@"db +about a second +\S+ to now", listing);
        Assert.Contains("unlogged tables return empty from WAL: app.cache", listing);
        Assert.Contains("--before is exact from", await CtlAsync("backup ls db"));

        await EnableAsync("/target --continuous=false");
        Assert.Matches(@"db +since \S+ +\S+ to \d", await CtlAsync("backup ls"));
    }

    [Theory]
    [InlineData("a", true, "because node a needs swarmd")]
    [InlineData("a", false, "because node a has --disable-exec")]
    [InlineData("b", true, "b needs swarmd")]
    [InlineData("b", false, "b has --disable-exec")]
    public async Task StockEngine_OrNodeWithoutExec_NeitherSendsNorReceives(string nodeId, bool isEngine, string cause)
    {
        await StartAsync("");
        Change<Node>(nodeId, node => ProtocolLevels.Advertise(node.Description, allowsExec: false));
        Change<Node>(nodeId, node => node.Description.IsEngine = isEngine);
        Change<BackupTarget>(BackupTarget.RowId, target => target.Settings.Continuous = true);
        await PassAsync(30);

        Assert.Contains(cause, Assert.Single(BackupProblems.Of(View, Now)).Cause);
        Assert.DoesNotContain("about a second", await CtlAsync("backup ls"));
    }

    [Fact]
    public async Task StockEngine_AndAnotherArchitecture_ReplayNothing()
    {
        await StartAsync(" --continuous");
        Change<Node>("b", node => node.Description.IsEngine = true);
        var first = View.Find<BackupRecord>("wal/volumes/db/db.1")!.LastGood.Snapshot;

        Assert.Contains("does not run swarmd", ReplayRules.ObstacleOn(View, "b", first));
        Assert.Null(ReplayRules.ObstacleOn(View, "a", first));
        Change<Node>("a", node => node.Description.Platform = new Platform { Os = "linux", Architecture = "s390x" });
        Assert.Contains("architecture", ReplayRules.ObstacleOn(View, "a", first));
    }

    [Fact]
    public async Task Console_ShowsTheLossAndTheRanges()
    {
        await StartAsync(" --continuous");
        await PassAsync(70);
        Assert.Matches("(?s)continuous.*>streaming<.*>about a second<.*Z to now<.*goes to b", await PageAsync());

        World.Wal.Faults.Add(("b", WalCommand.Types.Verb.Receive));
        await PassAsync(15);
        Assert.Matches(@"(?s)>interrupted<.*>what was written since.*Z to \d.*it is broken", await PageAsync());
    }

    [Fact]
    public async Task RangeThatHasFailedItsVerification_StaysUnlistedAfterANewBaseBackup()
    {
        const string Bases = "wal/volumes/db/db.1";
        await StartAsync(" --continuous");
        await PassAsync(70);
        var failedAt = Timestamp.FromDateTimeOffset(Now);
        Change<BackupRecord>(Bases, record => (record.VerifiedAt, record.VerifyError) = (failedAt, "no replay"));
        await PassAsync(10);
        Assert.Empty(WalStatus.RangesOf(View, View.All<WalStream>().Single(), Now));

        await CtlAsync("backup run");
        Change<BackupRecord>(Bases, record => record.VerifyError = "");
        await PassAsync(70);

        var range = Assert.Single(WalStatus.RangesOf(View, View.All<WalStream>().Single(), Now));
        Assert.True(range.Start > failedAt);
    }

    [Fact]
    public async Task Expiry_WaitsUntilARemovedLockWouldHaveExpired()
    {
        const string Bases = "wal/volumes/db/db.1";
        await StartAsync(" --continuous");
        await PassAsync(70);
        var old = View.Find<BackupRecord>(Bases)!.LastGood.Snapshot.Clone();
        old.Id = "old";
        old.Time = Now.AddDays(-30).ToTimestamp();
        old.Wal = new WalSpan { ChainId = "ended", Until = old.Time };
        var catalog = new WalCatalog([old]);
        var stream = View.All<WalStream>().Single();
        Assert.Single(WalUploads.Expired(View, stream, catalog, Now));

        Change<BackupRecord>(Bases, record => record.Health = new() { UnlockedAt = Now.ToTimestamp() });

        Assert.Empty(WalUploads.Expired(View, stream, catalog, Now.AddMinutes(29)));
        Assert.Single(WalUploads.Expired(View, stream, catalog, Now.AddMinutes(31)));
    }

    [Theory]
    [InlineData("its series appears")]
    [InlineData("the last upload is missing")]
    public async Task SuccessorInTheState_EndsTheUploads_AtTheFirstRoundThatIsNotRoutine(string cause)
    {
        await StartAsync(" --continuous");
        await PassAsync(70);
        var wal = World.At("/target/wal/volumes/db");
        World.At("/target/state").Marks.Add(Now.ToUnixTimeSeconds());
        await PassAsync(300);
        Assert.Empty(View.All<WalStream>().Single().ArchiveError);

        if (cause == "its series appears")
        {
            wal.Marks.Add(Now.ToUnixTimeSeconds());
        }
        else
        {
            await wal.ForgetAsync([wal.Snapshots[^1].Id], Stop);
        }

        var count = wal.Count;
        await PassAsync(300);

        Assert.Contains("belongs to a swarm that was recovered", View.All<WalStream>().Single().ArchiveError);
        Assert.Equal(count, wal.Count);
    }

    private async Task<string> PageAsync()
    {
        await using var services = new ServiceCollection().BuildServiceProvider();
        await using var renderer = new HtmlRenderer(services, NullLoggerFactory.Instance);
        var parameters = ParameterView.FromDictionary(new Dictionary<string, object?>
        {
            ["List"] = BackupListing.Of(View, Now),
            ["Problems"] = new PageProblems([]),
            ["History"] = new PageHistory(TimeRange.Parse("", Now), new EventList()),
        });
        return await renderer.Dispatcher.InvokeAsync(
            async () => (await renderer.RenderComponentAsync<BackupsPage>(parameters)).ToHtmlString());
    }

    private async Task StartAsync(string flags)
    {
        await CreateAsync("db", "=postgres");
        await PassAsync(10);
        AddNode("b");
        await EnableAsync($"/target{flags}");
    }
}
