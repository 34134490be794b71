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
    private static readonly string Capability = NodeCapabilities.ContinuousBackups.Name;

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

    [Fact]
    public async Task OlderManager_RefusesTheFlagsAndTheLabel()
    {
        Change<Node>("a", node => node.Role = NodeRole.Manager);
        Change<Node>("a", node => node.Description.Capabilities.Remove(Capability));
        BackupSettings[] newer = [new() { Continuous = true }, new() { KeepHourly = 0 }];
        foreach (var settings in newer)
        {
            settings.MergeFrom(new BackupSettings { Schedule = "@daily", KeepLast = 1 });
            settings.PauseLimit = new() { Seconds = 9 };
            var request = new EnableBackupsRequest { Access = new() { Url = "/t" }, Password = "p" };
            request.Settings = settings;
            var writes = new BackupWrites(Store);
            var error = await Assert.ThrowsAsync<UseCaseException>(() => writes.CheckAsync(request, Stop));
            Assert.Contains("continuous and frequent backups", error.Message);
        }

        await RefusedAsync(CreateAsync("db", "-continuous=true"));
        await RefusedAsync(EnableAsync("/target --continuous"));
        await EnableAsync();
        await RefusedAsync(CtlAsync("backup restore shop --newest"));

        static async Task RefusedAsync(Task call) => Assert.Contains(
            "continuous and frequent backups", (await Assert.ThrowsAsync<Xunit.Sdk.TrueException>(() => call)).Message);
    }

    [Theory]
    [InlineData("backup restore shop --only db")]
    [InlineData("backup undo shop --only db")]
    public async Task OlderManager_IsNotSentOnly_WhichItWouldIgnore(string line)
    {
        Change<Node>("a", node => node.Role = NodeRole.Manager);
        Change<Node>("a", node => node.Description.Capabilities.Remove(NodeCapabilities.PartialRestores.Name));

        var refusal = await Assert.ThrowsAsync<Xunit.Sdk.TrueException>(() => CtlAsync(line));

        Assert.Contains("restores of a part of a project", refusal.Message);
    }

    [Theory]
    [InlineData("a", "continuous-backups", "because node a needs a current swarmd")]
    [InlineData("a", "exec-enabled", "because node a has --disable-exec")]
    [InlineData("b", "continuous-backups", "b needs a current swarmd")]
    [InlineData("b", "exec-enabled", "b has --disable-exec")]
    public async Task NodeWithoutACapability_NeitherSendsNorReceives(string nodeId, string lacking, string cause)
    {
        await StartAsync("");
        Change<Node>(nodeId, node => node.Description.Capabilities.Remove(lacking));
        Change<BackupTarget>(BackupTarget.RowId, target => target.Settings.Continuous = true);
        await PassAsync(30);

        Assert.Contains(cause, Assert.Single(BackupProblems.Of(View, Now)).Cause);
        Assert.DoesNotContain("about a second", await CtlAsync("backup ls"));
    }

    [Fact]
    public async Task OlderNode_IsNotPromoted_AndReplaysNothing()
    {
        await StartAsync(" --continuous");
        Change<Node>("b", node => node.Description.Capabilities.Remove(Capability));
        var older = NodeCapabilities.All.Select(capability => capability.Name).Except([Capability]).ToList();
        var first = View.Find<BackupRecord>("wal/volumes/db/db.1")!.LastGood.Snapshot;

        Assert.Contains("upgrade its swarmd", PromotionRules.AdmissionError(View, older));
        Assert.Contains("upgrade its swarmd", ReplayRules.ObstacleOn(View, "b", first));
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
