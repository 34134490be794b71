using SwarmOrleans.Contracts;

namespace SwarmOrleans.Tests.Unit.CommandLine;

public sealed class ClusterVolumeCommandTests : CommandLineTest
{
    [Theory]
    [InlineData("loop", false)]
    [InlineData("lopo", true)]
    public async Task Create_WarnsIfAManagerLacksThePlugin(string driver, bool warns)
    {
        var description = new NodeDescription { Hostname = "m1", Capabilities = { NodeCapabilities.ClusterVolumes.Name } };
        description.CsiInfo.Add(new NodeCSIInfo { PluginName = "loop", NodeId = "m1" });
        await World.CreateAsync(new Node { Id = "m1", Role = NodeRole.Manager, Spec = new(), Description = description });
        await DoAsync("volume", "create", "data", "--driver", driver);
        Assert.Equal(warns, LastError.Contains("not reported by manager m1", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Update_ChangesTheAvailability()
    {
        await World.CreateAsync(VolumeSamples.On(default));
        await DoAsync("volume", "update", "data", "--availability", "drain");
        Assert.Equal(VolumeSpec.Types.VolumeAvailability.Drain, World.Store.Current.Find<Volume>("v1")!.Spec.Availability);
    }
}
