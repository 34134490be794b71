using SwarmOrleans.Contracts;
using SwarmOrleans.Tests.Unit.Admitting;

namespace SwarmOrleans.Tests.Unit.Remedies;

public sealed class ChangeRemedyTests : RemedyTest
{
    [Theory]
    [InlineData(0, "give the new task a node")]
    [InlineData(1, "go back")]
    public async Task UpdateBlocked_EndsWithANode_OrARollback(int choice, string text)
    {
        await Swarm.DeployAsync(Spec("db"));
        await CtlAsync("service update shop_db --constraint-add node.labels.disk==ssd");

        await RemedyAsync(text, choice == 0 ? () => CtlAsync("node update a --label-add disk=ssd") : null, choice);

        Assert.Single(Swarm.Serving("db"));
    }

    [Fact]
    public async Task LabelDropped_EndsWithTheLabel()
    {
        await Swarm.DeployAsync(Spec("db"));
        Assert.Contains("no longer belongs to stack shop", await CtlAsync("service update shop_db --label a=b"));

        await RemedyAsync("undo that");

        Assert.Equal("shop", Swarm.Service("db").Spec.Annotations.Labels["com.docker.stack.namespace"]);
    }

    [Fact]
    public async Task VolumeLeft_EndsWhenItIsMountedAgain()
    {
        await Swarm.DeployAsync(Spec("db"));
        Create(new VolumeCopy { Id = VolumeCopy.IdOf("a", "data"), NodeId = "a", Volume = "data" });
        await CtlAsync("stack rm shop");

        await RemedyAsync("mount it again", () => Swarm.DeployAsync(Spec("renamed")));
    }

    [Fact]
    public async Task TwinServices_EndsWithAnotherVolume()
    {
        await Swarm.DeployAsync(Spec("db"));
        var deployed = await Swarm.StartAsync(Spec("db"), Spec("twin"));
        Assert.Contains("shop_db runs the same command on volume data", Assert.Single(deployed.Warnings));

        Assert.Equal(Problem.Types.Severity.Advice, (await RemedyAsync("unless the program", SeparateAsync)).Severity);
    }

    [Fact]
    public async Task SecondServer_EndsWithAnotherVolume()
    {
        await Swarm.StartAsync(Spec("db"), Spec("twin", "deaf:1"));
        await PassAsync(10);
        await DatabaseOwnerTests.AskAsync(Swarm, "twin", running: Swarm.Serving("db").Single().Id);
        var waiting = View.Tasks.OfService(Swarm.Service("twin").Id).Single();
        Change<SwarmTask>(waiting.Id, task => task.Status.WaitsForVolume = true);

        var problem = await RemedyAsync("give it a volume", SeparateAsync);

        Assert.Equal(Problem.Types.Severity.Warning, problem.Severity);
        Assert.Contains("volume data", problem.Cause);
        Assert.Contains("volume data", Swarm.History[0].Reason);
    }

    private static ServiceSpec Spec(string name, string image = "good:1") => DatabaseOwnerTests.OnVolume(name, image);

    private async Task SeparateAsync()
    {
        var twin = Spec("twin");
        twin.Task.Container.Mounts[0].Source = "own";
        await Swarm.DeployAsync(Spec("db"), twin);
    }
}
