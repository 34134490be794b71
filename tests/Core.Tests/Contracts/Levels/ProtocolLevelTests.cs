using SwarmOrleans.Contracts;
using Stage = SwarmOrleans.Contracts.VolumeRestore.Types.Stage;

namespace SwarmOrleans.Tests.Unit.Contracts.Levels;

public sealed class ProtocolLevelTests
{
    [Fact]
    public void FrozenList_NeverChanges()
    {
        Assert.Equal(81, FrozenCapabilities.Of(allowsExec: true).Distinct().Count());
        Assert.Equal(["exec-enabled"], FrozenCapabilities.Of(true).Except(FrozenCapabilities.Of(false)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void NodeOfTheLastRelease_HasTheOldestLevel_AlsoWithoutExec(bool allowsExec)
    {
        var node = new Node { Description = new() { Capabilities = { FrozenCapabilities.Of(allowsExec) } } };
        Assert.Equal((ProtocolLevels.Oldest, allowsExec), (node.Level(), node.AllowsExec()));
        Assert.False(ProtocolLevels.IsTooOld(node.Description));

        ProtocolLevels.Advertise(node.Description, allowsExec);
        Assert.Equal((ProtocolLevels.Current, allowsExec), (node.Level(), node.AllowsExec()));
    }

    [Fact]
    public void StockEngine_IsNeverTooOld_UnlikeASwarmdWithoutTheList()
    {
        var engine = new Node { Description = new() { IsEngine = true } };

        Assert.Equal((ProtocolLevels.Engine, false), (engine.Level(), ProtocolLevels.IsTooOld(engine.Description)));
        Assert.True(ProtocolLevels.IsTooOld(new NodeDescription { Capabilities = { "exec", "routes" } }));
    }

    [Fact]
    public void Spec_HasTheLowestLevelThatExpressesIt()
    {
        var spec = new ServiceSpec { Task = new() { Container = new() { Image = "nginx" } } };
        Assert.Equal(ProtocolLevels.Engine, SpecLevels.Of(spec));

        spec.Task.Container.ShmSize = 1 << 20;
        Assert.Equal(ProtocolLevels.Oldest, SpecLevels.Of(spec));
        Assert.Equal("a /dev/shm size", SpecLevels.SettingsAbove(ProtocolLevels.Engine, spec));
        Assert.Empty(SpecLevels.SettingsAbove(ProtocolLevels.Oldest, spec));
    }

    [Theory]
    [InlineData(Stage.Waiting, false, true)]
    [InlineData(Stage.Waiting, true, false)]
    [InlineData(Stage.Failed, false, false)]
    [InlineData(Stage.Done, false, false)]
    public void RestoreWithoutProgress_IsObsolete_OnlyWhileItHasStepsLeft(Stage stage, bool isRecovery, bool isObsolete)
    {
        var row = new VolumeRestore { Stage = stage, IsRecovery = isRecovery };

        Assert.Equal(isObsolete, row.IsObsolete());
        Assert.False(new VolumeRestore(row) { Progress = new() }.IsObsolete());
    }
}
