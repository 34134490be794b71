using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Nodes;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Control.Volumes;

namespace SwarmOrleans.Tests.Unit.Silo.LocalVolumes;

public sealed class UnmountedDiskTests
{
    private const string Cause = "on a has no data, because /mnt is not mounted";

    public static MatrixTheoryData<string, bool, string> Starts { get; } =
        new([DiskWorld.Bind, DiskWorld.Device], [false, true], ["restart", "release", "down and up"]);

    [Theory]
    [MemberData(nameof(Starts))]
    public async Task Task_WaitsForItsDisk_UntilItIsBackOrGivenUp(string volume, bool isGlobal, string start)
    {
        var world = new DiskWorld(volume);
        Action<ServiceSpec>? mode = isGlobal ? spec => spec.Global = new GlobalService() : null;
        await world.DeployAsync(mode);
        Assert.Empty(await world.AdmitAsync());

        world.Source = DiskWorld.Unmounted;
        if (start == "release")
        {
            await world.Swarm.UpdateAsync("db", spec => spec.Task.Container.Args.Add("2"));
        }
        else if (start == "down and up")
        {
            await world.RemoveAsync();
            await world.ReportAsync();
            await world.DeployAsync(mode);
        }

        Assert.Contains(Cause, await world.AdmitAsync());
        Assert.Contains(Cause, Assert.Single(LocalVolumeQueries.List(world.Swarm.View)).Problem);
        world.Source = DiskWorld.Mounted;
        Assert.Empty(await world.AdmitAsync());
        world.Source = DiskWorld.Unmounted;
        Assert.Contains($"swarmctl volume claim {volume} --node a", await world.AdmitAsync());
        await world.ClaimAsync();
        Assert.Empty(await world.AdmitAsync());
    }

    [Theory]
    [InlineData("/mnt", true)]
    [InlineData("/mnt/db", true)]
    [InlineData("/", false)]
    public async Task Directory_ThatWasEmptiedOrCopied_Starts_AndIsExpectedThere(string mountPoint, bool isEmpty)
    {
        var world = await StartAsync();

        world.Source = new ObservedSource { Path = DiskWorld.Bind, MountPoint = mountPoint, IsEmpty = isEmpty };
        Assert.Empty(await world.AdmitAsync());

        world.Source = DiskWorld.Unmounted;
        Assert.Equal(mountPoint != "/", (await world.AdmitAsync()).Contains($"{mountPoint} is not mounted"));
    }

    [Fact]
    public async Task RunningTask_OfAnEarlierRelease_IsGuardedAfterAReport_AndGetsNoEmptyBackup()
    {
        var world = new DiskWorld(DiskWorld.Bind);
        await world.DeployAsync(spec => spec.Annotations.Labels[BackupNames.ModeLabel] = "/m0=live");
        await world.ReportAsync();
        Assert.Equal("/mnt", Backup().Items[0].Bind.MountPoint);

        world.Source = DiskWorld.Unmounted;
        await world.ReportAsync();
        Assert.Contains(Cause, Assert.Throws<UseCaseException>(Backup).Message);

        BackupCommand Backup() =>
            BackupCommands.For(world.Swarm.View, BindUnits.Of(world.Swarm.View), new BackupSettings(), world.Swarm.Now);
    }

    [Fact]
    public async Task Release_ThatSpellsThePathInAnotherWay_WaitsToo_WithOneProblemAndOneClaim()
    {
        var world = await StartAsync();
        world.Source = DiskWorld.Unmounted;

        await world.Swarm.UpdateAsync("db", spec => spec.Task.Container.Mounts[0].Source += "/");

        Assert.Contains(Cause, await world.AdmitAsync());
        await world.ReportAsync();
        Assert.Single(Problems());
        await world.ClaimAsync();
        Assert.Empty(await world.AdmitAsync());
        Assert.Empty(Problems());

        IEnumerable<Symptom> Problems() => world.Swarm.View.All<VolumeClaim>()
            .SelectMany(claim =>
                VolumeProblems.Of(world.Swarm.View, VolumeBackups.Instance, claim.Volume, world.Swarm.Now).Symptoms);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task ReadOnlyBind_WaitsForItsDisk_WithoutAClaim(bool ranBeforeUpgrade)
    {
        var world = new DiskWorld(DiskWorld.Bind);
        await world.DeployAsync(spec => spec.Task.Container.Mounts[0].Readonly = true);
        await (ranBeforeUpgrade ? (Task)world.ReportAsync() : world.AdmitAsync());

        world.Source = DiskWorld.Unmounted;
        Assert.Contains(Cause, await world.AdmitAsync());
        await world.ClaimAsync();

        Assert.Empty(await world.AdmitAsync());
        Assert.Empty(world.Swarm.View.All<VolumeClaim>());
    }

    [Fact]
    public async Task ReadOnlyBind_OnTheRootFileSystem_IsNotRecorded()
    {
        var world = new DiskWorld(DiskWorld.Bind) { Source = DiskWorld.Unmounted };
        await world.DeployAsync(spec => spec.Task.Container.Mounts[0].Readonly = true);

        Assert.Empty(await world.AdmitAsync());
        await world.ReportAsync();

        Assert.Empty(world.Swarm.View.All<VolumeCopy>());
    }

    [Theory]
    [InlineData(DiskWorld.Bind)]
    [InlineData(DiskWorld.Device)]
    public async Task MissingSource_IsCreatedOnce_AfterAClaim(string volume)
    {
        var missing = new ObservedSource(DiskWorld.Unmounted) { IsMissing = true };
        var world = new DiskWorld(volume);
        await world.DeployAsync();
        await world.AdmitAsync();
        world.Source = missing;
        Assert.Empty((await world.AskAsync()).SourcesToCreate);

        await world.ClaimAsync();
        await world.ReportAsync();
        Assert.Equal([volume], (await world.AskAsync()).SourcesToCreate);

        world.Source = DiskWorld.Unmounted;
        await world.AdmitAsync();
        world.Source = missing;
        Assert.Empty((await world.AskAsync()).SourcesToCreate);
    }

    [Fact]
    public async Task ReleasedPath_StartsEmpty_WithANewClaim()
    {
        var world = await StartAsync();
        world.Source = DiskWorld.Unmounted;
        await world.ReportAsync();

        await world.Swarm.Catalog.ReleaseAsync(new() { Volume = DiskWorld.Bind }, CancellationToken.None);

        Assert.Empty(await world.AdmitAsync());
        Assert.Equal("a=Claimed", world.Swarm.Copies(DiskWorld.Bind));
    }

    private static async Task<DiskWorld> StartAsync()
    {
        var world = new DiskWorld(DiskWorld.Bind);
        await world.DeployAsync();
        Assert.Empty(await world.AdmitAsync());
        return world;
    }
}
