using SwarmOrleans.Contracts;

namespace SwarmOrleans.Tests.Unit.Remedies;

public sealed class AnonymousVolumeRemedyTests : RemedyTest
{
    [Fact]
    public async Task AnonymousVolume_BeginsWithASecondNode_AndEndsWithItsName()
    {
        var spec = AnonymousVolumeTests.Blog("/uploads");
        await Swarm.DeployAsync(spec.Clone());
        await PassAsync(60);
        Assert.Null(Find("anonymous-volume"));
        AddNode("b");
        var name = Assert.Single(View.All<VolumeClaim>()).Volume;
        spec.Task.Container.Mounts[0].Source = name;

        await RemedyAsync(
            "name the volume, which keeps its data: give the service \"volumes: [web-uploads:/uploads]\", "
            + $"and the file \"volumes: {{web-uploads: {{name: {name}}}}}\"",
            async () => Assert.DoesNotContain("not copied", string.Concat((await Swarm.StartAsync(spec)).Warnings)));

        Assert.Equal(name, Assert.Single(View.All<VolumeClaim>()).Volume);
    }
}
