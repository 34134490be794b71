using SwarmOrleans.Contracts;

namespace SwarmOrleans.Tests.Unit.Web.Volumes;

public sealed class VolumesPageTests : ConsoleWorld
{
    [Fact]
    public async Task Page_ShowsProblemsFirst_WithClaims_AndClusterVolumes()
    {
        await World.CreateServiceAsync("db");
        await World.CreateAsync(
            new Node { Id = "n1", Description = new() { Hostname = "alpha" } },
            new VolumeClaim { Id = VolumeClaim.IdOf("db", 1, "data"), Volume = "data", NodeId = "n1", Service = "db", Slot = 1 },
            new VolumeClaim { Id = VolumeClaim.IdOf("db", 2, "lost"), Volume = "lost", NodeId = "gone", Service = "db", Slot = 2 },
            new VolumeCopy { Id = VolumeCopy.IdOf("n1", "old"), Volume = "old", NodeId = "n1", Mark = VolumeCopy.Types.Mark.Stale, Reason = "moved to <u>" },
            new Volume { Id = "v", Spec = new() { Annotations = new() { Name = "shared" }, Driver = new() { Name = "nfs" } }, PublishStatus = { new VolumePublishStatus { NodeId = "n1" } } });
        var page = await PageAsync((await LogInAsync()).Browser, "/volumes");

        Assert.Matches("(?s)>lost<.*not in the swarm.*>old<.*stale.*moved to &lt;u&gt;.*>data<.*>alpha<.*claimed.*db.1.*>shared<.*nfs.*>alpha<", page);
        Assert.DoesNotContain("/nodes/gone", page, StringComparison.Ordinal);
    }
}
