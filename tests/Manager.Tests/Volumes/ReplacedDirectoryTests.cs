using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Volumes;

namespace SwarmOrleans.Tests.Unit.Silo.LocalVolumes;

/// <summary>The expected source of a directory, through an agent's reports and admissions.</summary>
public sealed class ReplacedDirectoryTests
{
    private const string Gone = "on a is gone; put the former directory back";
    private const string Replaced = "on a has been replaced by another directory; put the former directory back";

    public static MatrixTheoryData<string, string> Losses { get; } =
        new([DiskWorld.Bind, DiskWorld.Device], ["missing", "empty", "other files", "other lineage"]);

    [Theory]
    [Covers("VOL-31")]
    [MemberData(nameof(Losses))]
    public async Task Task_WaitsForItsWrittenDirectory_UntilItIsBackOrAnotherIsAccepted(string volume, string loss)
    {
        var world = await StartAsync(volume);
        var own = world.Source = Source("own", lastChange: 20);
        await world.ReportAsync();

        world.Source = SourceAfter(loss);
        var reason = await world.AdmitAsync();
        Assert.Contains(loss == "missing" ? Gone : Replaced, reason);
        Assert.Contains($"swarmctl volume restore {volume} --from-backup latest --node a --force", reason);
        Assert.Contains($"swarmctl volume claim {volume} --node a", reason);
        Assert.True((await world.ReportAsync()).AwaitsSource);
        Assert.Contains(Assert.Single(LocalVolumeQueries.List(world.Swarm.View)).Problem, reason);

        world.Source = own;
        Assert.Empty(await world.AdmitAsync());

        world.Source = SourceAfter(loss);
        await world.ReportAsync();
        await world.ClaimAsync();
        var admission = await world.AskAsync();
        Assert.Empty(admission.WaitReason);
        Assert.Equal(loss == "missing" ? [volume] : [], admission.SourcesToCreate);
    }

    [Theory]
    [InlineData("missing", true)]
    [InlineData("empty", true)]
    [InlineData("other files", false)]
    [InlineData("other lineage", false)]
    public async Task Directory_ThatWasOnlyRead_MayBeReplacedByOneWithFiles(string loss, bool waits)
    {
        var world = await StartAsync();

        world.Source = SourceAfter(loss);

        Assert.Equal(waits, (await world.AdmitAsync()).Length > 0);
    }

    [Theory]
    [InlineData(DataMounts.UnsettledFiles, true)]
    [InlineData(DataMounts.OnlyBuiltFiles, false)]
    public async Task WrittenDirectory_MayBeReplaced_OnlyOnceItHasSettledAsABuild(long lastChange, bool waits)
    {
        var world = await WrittenAsync();
        world.Source = Source("own", lastChange);
        await world.ReportAsync();

        world.Source = SourceAfter("other files");

        Assert.Equal(waits, (await world.AdmitAsync()).Length > 0);
    }

    [Fact]
    public async Task Directory_ThatNeverHadFiles_MayVanish()
    {
        var world = await StartAsync(first: SourceAfter("empty"));

        world.Source = SourceAfter("missing");

        Assert.Empty(await world.AdmitAsync());
    }

    [Fact]
    public async Task Directory_ThatWasEmptied_IsStillTheSame()
    {
        var world = await WrittenAsync();

        world.Source = Source("own", lastChange: 0);

        Assert.Empty(await world.AdmitAsync());
    }

    [Fact]
    public async Task Agent_MarksTheDirectory_AndWatchesItUntilTheFirstWrite()
    {
        var world = new DiskWorld(DiskWorld.Bind) { Source = Source("") };
        await world.DeployAsync();
        Assert.Empty(await world.AdmitAsync());
        Assert.Equal((1, 1), await AskedAsync());

        world.Source = Source("own");
        Assert.Equal((0, 1), await AskedAsync());

        world.HasSeenWrite = true;
        Assert.Equal((0, 0), await AskedAsync());

        var version = world.Swarm.View.Version;
        world.Source = Source("own", lastChange: 99);
        await world.ReportAsync();
        Assert.Equal(version, world.Swarm.View.Version);

        world.Source = SourceAfter("other files");
        Assert.Contains(Replaced, await world.AdmitAsync());

        async Task<(int, int)> AskedAsync()
        {
            var response = await world.ReportAsync();
            return (response.Unmarked.Count, response.Unwritten.Count);
        }
    }

    [Fact]
    public async Task RunningTask_OfAnEarlierRelease_CountsAsHavingWritten()
    {
        var world = new DiskWorld(DiskWorld.Bind) { Source = Source("own") };
        await world.DeployAsync();
        await world.ReportAsync();

        world.Source = SourceAfter("other files");

        Assert.Contains(Replaced, await world.AdmitAsync());
    }

    [Theory]
    [InlineData("first boot", true)]
    [InlineData("second boot", false)]
    public async Task Directory_ThatABootEmpties_IsExcusedAfterABoot(string boot, bool waits)
    {
        var world = await StartAsync(first: new ObservedSource(Source("own")) { BootId = "first boot" });

        world.Source = new ObservedSource(SourceAfter("missing")) { BootId = boot };

        Assert.Equal(waits, (await world.AdmitAsync()).Length > 0);
    }

    [Theory]
    [InlineData("prefer")]
    [InlineData("none")]
    [InlineData("read-only")]
    [InlineData("scratch")]
    public async Task Service_ThatRequiresNoData_StartsOnAnyDirectory(string kind)
    {
        var world = await WrittenAsync(spec =>
        {
            var mount = spec.Task.Container.Mounts[0];
            mount.Readonly = kind == "read-only";
            mount.Target = kind == "scratch" ? "/app/node_modules" : "/data";
            spec.Task.Placement.VolumeAffinity =
                Enum.TryParse<VolumeAffinity>(kind, ignoreCase: true, out var policy) ? policy : default;
        });

        world.Source = SourceAfter("empty");

        Assert.Empty(await world.AdmitAsync());
    }

    [Fact]
    public async Task ServiceOutsideAStack_IsNotRemembered()
    {
        var world = await WrittenAsync();
        await world.Swarm.Services.RemoveAsync(world.Swarm.Service("db").Id, TestContext.Current.CancellationToken);
        await world.Swarm.SettleAsync();

        world.Source = SourceAfter("empty");
        await world.DeployAsync();

        Assert.Empty(await world.AdmitAsync());
    }

    private static ObservedSource Source(string lineage, long lastChange = 10) =>
        new(DiskWorld.Mounted) { Lineage = lineage, LastChange = lastChange, IsEmpty = lastChange == 0 };

    private static ObservedSource SourceAfter(string loss) => loss switch
    {
        "missing" => new ObservedSource(Source("", lastChange: 0)) { IsMissing = true },
        "empty" => Source("", lastChange: 0),
        "other files" => Source("", lastChange: 30),
        _ => Source("other", lastChange: 30),
    };

    private static async Task<DiskWorld> WrittenAsync(Action<ServiceSpec>? change = null)
    {
        var world = await StartAsync(change: change);
        world.Source = Source("own", lastChange: 20);
        await world.ReportAsync();
        return world;
    }

    // By default, the directory has files that nobody has changed since the start.
    private static async Task<DiskWorld> StartAsync(
        string volume = DiskWorld.Bind, ObservedSource? first = null, Action<ServiceSpec>? change = null)
    {
        var world = new DiskWorld(volume) { Source = first ?? Source("") };
        await world.DeployAsync(change);
        Assert.Empty(await world.AdmitAsync());
        world.Source = new ObservedSource(world.Source) { Lineage = "own" };
        await world.ReportAsync();
        return world;
    }
}
