using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Lifecycle;
using SwarmOrleans.Tests.Unit.Releases;

namespace SwarmOrleans.Tests.Unit.Remedies;

public sealed class ServiceRemedyTests : RemedyTest
{
    [Fact]
    public async Task BelowReplicas_WithoutASuitableNode_EndsWithOne()
    {
        await CreateAsync("good --constraint node.hostname==b");

        var problem = await RemedyAsync("add a suitable node", () => AddNode("b"));

        Assert.Single(problem.Remedies);
    }

    [Fact]
    public async Task BelowReplicas_WithoutASuitableNode_AlsoEndsWithFewerOfThem()
    {
        await CreateAsync("good --replicas 3 --replicas-max-per-node 1");

        await RemedyAsync("run only the replica that has a node with \"swarmctl service scale shop_web=1\"", choice: 1);

        Assert.Single(Swarm.Serving("web"));
    }

    [Fact]
    public async Task BelowReplicas_AfterAFinalFailure_EndsWithAStart()
    {
        await CreateAsync("good --restart-condition none");
        Fail();

        await RemedyAsync("fix the error");
    }

    [Fact]
    public async Task CrashLoop_EndsWithAFix()
    {
        await CreateAsync("crash10");

        await RemedyAsync("fix the error", () => CtlAsync("service update shop_web --image good"));
    }

    [Fact]
    public async Task QuickExits_EndWithAFix()
    {
        await CreateAsync("good");
        var exits = new ContainerLifecycle { Phase = ContainerLifecycle.Types.Phase.Running };
        exits.ConsecutiveCleanExits = 4;
        Change<SwarmTask>(Swarm.Serving("web")[0].Id, task => task.Status.Container.Lifecycle = exits);

        await RemedyAsync("fix the error", () => CtlAsync("service update shop_web --image good:2"));
    }

    [Fact]
    public async Task NoEligibleNode_EndsWithOne()
    {
        await CreateAsync("good --mode global --constraint node.hostname==b");

        await RemedyAsync("add a suitable node", () => AddNode("b"));
    }

    [Fact]
    public async Task UpdatePaused_ByAFailure_EndsWithARollback()
    {
        await CreateAsync("good --replicas 2");
        await CtlAsync("service update shop_web --image missing");

        await RemedyAsync("go back");

        Assert.Equal("good good", Swarm.Images("web"));
    }

    [Fact]
    public async Task UpdatePaused_ByAnOperator_EndsWhenItIsResumed()
    {
        await CreateAsync("good:1 --replicas 2 --update-delay 30s");
        await CtlAsync("service update shop_web --image good:2");
        await CtlAsync("service pause shop_web");

        await RemedyAsync("continue");

        Assert.Equal("good:2 good:2", Swarm.Images("web"));
    }

    [Fact]
    public async Task JobFailed_EndsWithAnotherRun()
    {
        await CreateAsync("good --mode replicated-job --restart-condition none");
        Fail();

        await RemedyAsync("fix the error");
    }

    [Fact]
    public async Task ReleaseFailed_EndsWithARollback()
    {
        await Swarm.DeployAsync(ReleaseWorld.Spec("web", "good"));
        var broken = ReleaseWorld.Spec("web", "missing");
        broken.Update = new UpdateConfig { Parallelism = 1 };
        await Swarm.DeployAsync(broken);

        await RemedyAsync("go back to release 1");

        Assert.Equal("good", Swarm.Images("web"));
    }

    [Fact]
    public async Task ReleaseFailed_WithoutAnEarlierOne_OffersOnlyAFix()
    {
        await Swarm.DeployAsync(ReleaseWorld.Spec("web", "missing"));

        var problem = await RemedyAsync("deploy a fix", () => Swarm.DeployAsync(ReleaseWorld.Spec("web", "good")));

        Assert.Single(problem.Remedies);
    }

    [Fact]
    public async Task OomKills_EndWithAHigherLimit()
    {
        await CreateAsync("good --limit-memory 64m");
        Machines.OomKills = [.. Enumerable.Repeat(new OomKill(Now, 64 << 20), 3)];

        await RemedyAsync("raise the limit with \"swarmctl service update shop_web --limit-memory 128m\"");
    }

    [Fact]
    public async Task NetworkAddresses_EndWithFewerTasks()
    {
        await CtlAsync("network create --subnet 10.9.0.0/28 small");
        await CreateAsync("good --network small --replicas 10");

        await RemedyAsync("run fewer tasks on it", () => CtlAsync("service scale shop_web=5"));
    }

    private async Task CreateAsync(string arguments)
    {
        await CtlAsync($"service create --name shop_web --image {arguments}");
        await PassAsync(10);
    }

    private void Fail() => Change<SwarmTask>(Swarm.Serving("web")[0].Id, task => task.Status.State = TaskState.Failed);
}
