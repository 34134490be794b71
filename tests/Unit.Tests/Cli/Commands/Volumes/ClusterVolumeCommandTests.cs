using SwarmOrleans.Cli.CommandTree;
using SwarmOrleans.Contracts;
using SwarmOrleans.Store;
using SwarmOrleans.Testing;

namespace SwarmOrleans.Tests.Unit.CommandLine;

public sealed class ClusterVolumeCommandTests : CommandLineTest
{
    [Theory]
    [InlineData("loop", false)]
    [InlineData("lopo", true)]
    public async Task Create_WarnsIfAManagerLacksThePlugin(string driver, bool warns)
    {
        await StartPluginAsync(volume => volume.VolumeInfo = new VolumeInfo { VolumeId = "vol-data" });
        await DoAsync("volume", "create", "data", "--driver", driver);
        Assert.Equal(warns, LastError.Contains("not reported by manager m1", StringComparison.Ordinal));
        Assert.EndsWith(warns ? "CREATING" : "CREATED", await DoAsync("volume", "ls"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, SwarmctlCommand.Failure, "Error: volume data was rejected: too large")]
    [InlineData(false, 0, "Warning: volume data is not created yet: too large")]
    public async Task Create_FailsForARejection_AndWarnsOfOtherErrors(bool isRejected, int status, string message)
    {
        await StartPluginAsync(volume =>
        {
            volume.Error = "too large";
            volume.IsRejected = isRejected;
        });

        await RunAsync("", status, ["volume", "create", "data", "--driver", "loop"]);

        Assert.StartsWith(message, LastError, StringComparison.Ordinal);
        Assert.EndsWith("FAILED", await DoAsync("volume", "ls"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Create_TakesTopologiesAndMountSettings()
    {
        await DoAsync(
            "volume", "create", "data", "--driver", "loop", "--topology-required", "region=r,zone=a",
            "--topology-required", "zone=b", "--topology-preferred", "zone=b", "--fs-type", "xfs",
            "--mount-flag", "noatime", "--mount-flag", "context=a,b");

        var spec = World.Store.Current.All<Volume>().Single().Spec;
        var wanted = spec.AccessibilityRequirements;
        Assert.Equal(["a", "b"], wanted.Requisite.Select(t => t.Segments["zone"]));
        Assert.Equal("r", wanted.Requisite[0].Segments["region"]);
        Assert.Equal([wanted.Requisite[1]], wanted.Preferred);
        Assert.Equal("xfs", spec.AccessMode.Mount.FsType);
        Assert.Equal(["noatime", "context=a,b"], spec.AccessMode.Mount.MountFlags);
        var shown = await DoAsync("volume", "inspect", "data");
        Assert.Matches("Required topology +: region=r,zone=a; zone=b\n", shown);
        Assert.Matches("File system +: xfs\n", shown);
    }

    [Theory]
    [InlineData("--topology-required zone", "is not of the form key=value")]
    [InlineData("--topology-preferred zone=a,zone=b", "names zone twice")]
    [InlineData("--topology-required zone=a --topology-preferred zone=b", "must also be given as --topology-required")]
    [InlineData("--type block --fs-type xfs", "need --type mount")]
    public Task Create_RefusesInvalidFlags(string flags, string rule) =>
        FailsAsync(rule, ["volume", "create", "data", "--driver", "loop", .. flags.Split(' ')]);

    [Fact]
    public async Task Update_ChangesTheAvailability()
    {
        await World.CreateAsync(VolumeSamples.On(default));
        await DoAsync("volume", "update", "data", "--availability", "drain");
        Assert.Equal(VolumeSpec.Types.VolumeAvailability.Drain, World.Store.Current.Find<Volume>("v1")!.Spec.Availability);
    }

    private async Task StartPluginAsync(Action<Volume> answer)
    {
        var node = new Node { Id = "m1", Role = NodeRole.Manager, Spec = new() };
        node.Description = new() { Hostname = "m1" };
        node.Description.CsiInfo.Add(new NodeCSIInfo { PluginName = "loop", NodeId = "m1" });
        await World.CreateAsync(node);
        BeforeCall = async method =>
        {
            if (method == "GetVolume")
            {
                var volume = World.Store.Current.All<Volume>().Single().Clone();
                answer(volume);
                await World.Store.CommitAsync(new StoreTransaction().Update(volume), CancellationToken.None);
            }
        };
    }
}
