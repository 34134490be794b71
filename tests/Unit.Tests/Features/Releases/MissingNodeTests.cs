using SwarmOrleans.Contracts;
using SwarmOrleans.Tests.Unit.Admitting;
using static SwarmOrleans.Tests.Unit.Releases.ReleaseWorld;
using Availability = SwarmOrleans.Contracts.NodeSpec.Types.Availability;
using NodeState = SwarmOrleans.Contracts.NodeStatus.Types.State;
using ReleaseOutcome = SwarmOrleans.Contracts.Release.Types.Outcome;
using UpdateState = SwarmOrleans.Contracts.UpdateStatus.Types.UpdateState;

namespace SwarmOrleans.Tests.Unit.Releases;

/// <summary>Rollouts of a service with one replica on each of three nodes, while one of them is out.</summary>
public sealed class MissingNodeTests : FrontEndTest
{
    private const string Warning = "1 of 3 replicas has no node";

    public MissingNodeTests()
    {
        AddNode("b");
        AddNode("c");
    }

    [Theory]
    [InlineData("down", false)]
    [InlineData("down", true)]
    [InlineData("drained", false)]
    [InlineData("drained", true)]
    [InlineData("forced", true)]
    [Covers("UPD-31")]
    public async Task ReleaseAndRollback_ReachTheOthers_AndTheReturningNode(string how, bool isRouted)
    {
        await Swarm.DeployAsync(Web("good:1", isRouted));
        await TakeOutAsync("c", how);
        Swarm.FewestServing = int.MaxValue;

        AssertSucceeded(await Swarm.DeployAsync(Web("good:2", isRouted)), "good:2 good:2");
        AssertSucceeded(await Swarm.DeployAsync(Web("good:3", isRouted)), "good:3 good:3");
        AssertSucceeded(await Swarm.RollBackAsync(), "good:2 good:2");
        Assert.Equal(1, Swarm.FewestServing);

        await BringBackAsync("c");
        Assert.Equal("good:2 good:2 good:2", Swarm.Images("web"));
        Assert.DoesNotContain("falls back", (await RunAsync("node drain a --dry-run")).Text, StringComparison.Ordinal);
        var later = await Swarm.DeployAsync(Web("good:4", isRouted));
        Assert.DoesNotContain(Warning, later.Services[0].Warning, StringComparison.Ordinal);
    }

    [Fact]
    public async Task NodeThatIsTooSmall_HoldsTheFirstRelease_ButNoLaterOne()
    {
        Change<Node>("c", node => node.Description.Resources.MemoryBytes = 100 << 20);
        Assert.Equal(ReleaseOutcome.Failed, (await Swarm.DeployAsync(Reserving("good:1", 600))).Outcome);

        AssertSucceeded(await Swarm.DeployAsync(Reserving("good:2", 600)), "good:2 good:2");
    }

    [Theory]
    [InlineData("a")]
    [InlineData("c")]
    public async Task SkippedSlot_DoesNotTakeTheRoomAndDataOfAnother(string lost)
    {
        await Swarm.DeployAsync(WithData("good:1"));
        await TakeOutAsync(lost, "down");
        var before = Places();

        AssertSucceeded(await Swarm.DeployAsync(WithData("good:2")), "good:2 good:2");

        Assert.Equal(before, Places());

        static ServiceSpec WithData(string image)
        {
            var spec = Reserving(image, 600);
            spec.Task.Placement.VolumeAffinity = VolumeAffinity.Prefer;
            spec.Task.Container.Mounts.Add(
                new Mount { Type = Mount.Types.Type.Volume, Source = "data-{{.Task.Slot}}", Target = "/data" });
            return spec;
        }

        string Places() => string.Join(' ', Swarm.Serving("web").Select(t => $"{t.Slot}@{t.NodeId}").Order());
    }

    [Fact]
    public async Task NodeThatDiesAsTheReleaseBegins_IsSkippedToo()
    {
        await Swarm.DeployAsync(Web("good:1"));
        var started = await Swarm.StartAsync(Web("good:2"));
        await PassAsync(1);

        SetState(Swarm.Serving("web").MaxBy(task => task.Slot)!.NodeId, NodeState.Down);

        AssertSucceeded(await Swarm.EndAsync(started), "good:2 good:2");
    }

    [Fact]
    public async Task MigrationThatIsLostWithItsNode_FailsItsRelease_AndRunsElsewhereInTheNext()
    {
        Swarm.Containers = new LastingContainers();
        Swarm.AreDownNodesSilent = true;
        var file = Path.Combine(StateDirectory, "compose.yaml");
        await File.WriteAllTextAsync(
            file,
            """
            services:
              migrate: {image: 'done20:1'}
              web:
                image: good:1
                restart: always
                depends_on: {migrate: {condition: service_completed_successfully}}
            """,
            Stop);
        var up = $"compose -p shop -f {file} up --no-push-local --resolve-image never --no-wait";
        await RunAsync(up);
        await PassAsync(3);
        var lostNode = View.Tasks.OfService(Swarm.Service("migrate").Id).Single().NodeId;
        SetState(lostNode, NodeState.Down);
        await PassAsync(320);
        Assert.Contains("its node is down", Swarm.History[^1].Reason, StringComparison.Ordinal);

        Assert.True((await RunAsync(up)).IsAccepted);
        await PassAsync(90);

        Assert.Equal(ReleaseOutcome.Succeeded, Swarm.History[^1].Outcome);
        Assert.Equal("good:1", Swarm.Images("web"));
        await BringBackAsync(lostNode);
        var tasks = View.Tasks.OfService(Swarm.Service("migrate").Id);
        Assert.All(tasks, task => Assert.Equal(TaskState.Shutdown, task.DesiredState));
    }

    [Fact]
    public async Task NodeThatDiesAfterItsTurn_FailsNoRelease_AndDisplacesNoReplica()
    {
        await Swarm.DeployAsync(Web("good:1"));
        var spec = Web("good:2");
        spec.Update = new UpdateConfig { Parallelism = 1, Delay = new() { Seconds = 20 } };
        var started = await Swarm.StartAsync(spec);
        await PassAsync(10);
        var updated = Swarm.Serving("web").Single(task => task.Spec.Container.Image == "good:2");
        var others = Places().Where(place => place.NodeId != updated.NodeId).ToList();

        SetState(updated.NodeId, NodeState.Down);

        AssertSucceeded(await Swarm.EndAsync(started), "good:2 good:2");
        Assert.Equal(others, Places());

        IEnumerable<(ulong Slot, string NodeId)> Places() =>
            Swarm.Serving("web").Select(task => (task.Slot, task.NodeId)).Order();
    }

    [Fact]
    public async Task NodeThatReturnsDuringTheRelease_IsWaitedFor()
    {
        await Swarm.DeployAsync(Web("good:1"));
        await TakeOutAsync("c", "down");
        var started = await Swarm.StartAsync(Web("good:2"));
        await PassAsync(3);
        Assert.Equal(1UL, Swarm.Service("web").Rollout.SkippedSlots);

        SetState("c", NodeState.Ready);

        var release = await Swarm.EndAsync(started);
        Assert.Equal((ReleaseOutcome.Succeeded, ""), (release.Outcome, release.Services[0].Warning));
        Assert.Equal("good:2 good:2 good:2", Swarm.Images("web"));
    }

    [Fact]
    public async Task BrokenVersion_IsStillRolledBack()
    {
        await Swarm.DeployAsync(Web("good:1", isRouted: true));
        await TakeOutAsync("c", "down");

        var release = await Swarm.DeployAsync(Web("missing:2", isRouted: true));

        Assert.Equal((ReleaseOutcome.RolledBack, "good:1 good:1"), (release.Outcome, Swarm.Images("web")));
    }

    [Fact]
    public async Task DrainThatWaits_KeepsItsTask_ThroughABrokenRelease_AndOneThatLeavesItAlone()
    {
        await Swarm.DeployAsync(Web("good:1", isRouted: true));
        await TakeOutAsync("c", "drained");

        var broken = await Swarm.DeployAsync(Web("missing:2", isRouted: true));
        var other = await Swarm.DeployAsync(Web("good:1", isRouted: true), Spec("worker", "good:1"));

        Assert.Equal((ReleaseOutcome.RolledBack, ReleaseOutcome.Succeeded), (broken.Outcome, other.Outcome));
        Assert.Equal("good:1 good:1 good:1", Swarm.Images("web"));
    }

    [Fact]
    public async Task TwoDrainsThatWait_HoldNoRelease_AndLeaveOneTaskInEachSlot()
    {
        AddNode("d");
        await Swarm.DeployAsync(Four("good:1"));
        await TakeOutAsync("a", "drained");
        await TakeOutAsync("c", "drained");

        var release = await Swarm.DeployAsync(Four("good:2"));

        Assert.Equal((ReleaseOutcome.Succeeded, "good:2 good:2"), (release.Outcome, Swarm.Images("web")));
        Assert.Equal(4, View.All<SwarmTask>().Count(task => task.DesiredState <= TaskState.Running));

        static ServiceSpec Four(string image) =>
            new(Web(image, isRouted: true)) { Replicated = new ReplicatedService { Replicas = 4 } };
    }

    [Fact]
    public async Task DrainThatWaits_KeepsTheOnlyReplica()
    {
        await Swarm.DeployAsync(Pinned("good:1"));
        await TakeOutAsync("c", "drained");

        var release = await Swarm.DeployAsync(Pinned("good:2"));

        Assert.NotEqual(ReleaseOutcome.Succeeded, release.Outcome);
        Assert.Equal("good:1", Swarm.Images("web"));

        static ServiceSpec Pinned(string image)
        {
            var spec = Routed(image, replicas: 1);
            spec.Task.Placement = new Placement { Constraints = { "node.id==c" } };
            return spec;
        }
    }

    [Fact]
    public async Task SlotThatAnUpdateLeavesWithoutANode_HoldsItAndTheNextOne()
    {
        var spec = Web("good:1");
        spec.Task.Project = null;
        spec.Annotations.Labels.Clear();
        await Swarm.Services.CreateAsync(spec, Stop);
        await PassAsync(5);
        await TakeOutAsync("c", "down");

        foreach (var label in (string[])["ssd", "nvme"])
        {
            // The Docker API stops an old task without asking whether its replacement fits.
            await Swarm.UpdateAsync(
                "web",
                next =>
                {
                    next.Task.Container.Image = $"good:{label}";
                    next.Task.Resources = new() { Reservations = new() { MemoryBytes = 2L << 30 } };
                },
                isDockerApi: true);
            await PassAsync(30);

            Assert.Equal("good:1", Swarm.Images("web"));
            Assert.Equal(UpdateState.Updating, Swarm.Service("web").UpdateStatus.State);
        }
    }

    [Fact]
    public async Task AddedReplicaWithoutANode_FailsTheRelease()
    {
        await Swarm.DeployAsync(Web("good:1"));
        await TakeOutAsync("c", "down");
        var spec = Web("good:2");
        spec.Replicated.Replicas = 4;

        Assert.Equal(ReleaseOutcome.Failed, (await Swarm.DeployAsync(spec)).Outcome);
        Assert.Equal("good:2 good:2", Swarm.Images("web"));
    }

    [Fact]
    public async Task ServiceThatRunsNowhere_FailsTheRelease()
    {
        await Swarm.DeployAsync(Pinned("good:1"));
        await TakeOutAsync("c", "down");

        Assert.Equal(ReleaseOutcome.Failed, (await Swarm.DeployAsync(Pinned("good:2"))).Outcome);

        static ServiceSpec Pinned(string image)
        {
            var spec = Spec("web", image);
            spec.Task.Placement = new Placement { Constraints = { "node.id==c" } };
            return spec;
        }
    }

    [Fact]
    public async Task Dependency_HoldsNoDependant_WhetherItChangesOrNot()
    {
        await Swarm.DeployAsync(Web("good:1"));
        await TakeOutAsync("c", "down");

        var added = await Swarm.DeployAsync(Web("good:1"), Worker("good:1"));
        var updated = await Swarm.DeployAsync(Web("good:1"), Worker("good:2"));
        var both = await Swarm.DeployAsync(Web("good:3"), Worker("good:3"));

        Assert.Equal((ReleaseOutcome.Succeeded, ReleaseOutcome.Succeeded), (added.Outcome, updated.Outcome));
        AssertSucceeded(both, "good:3 good:3");
        Assert.Equal("good:3", Swarm.Images("worker"));

        static ServiceSpec Worker(string image)
        {
            var spec = Spec("worker", image);
            spec.DependsOn.Add(
                new ServiceDependency { Service = "shop_web", Condition = ServiceDependency.Types.Condition.Healthy });
            return spec;
        }
    }

    [Fact]
    public async Task ComposeUp_SucceedsAndWarnsOnce_AlsoWithoutAChange_ButScalingSkipsNoAddedReplica()
    {
        await DeployAsync(new Edit { Replicas = 3, Megabytes = 600 });
        await TakeOutAsync("c", "down");
        var file = Path.Combine(StateDirectory, "compose.yaml");

        await AssertWarnsAsync("good:1 good:1");
        var changed = (await File.ReadAllTextAsync(file, Stop)).Replace("good:1", "good:2", StringComparison.Ordinal);
        await File.WriteAllTextAsync(file, changed, Stop);
        await AssertWarnsAsync("good:2 good:2");
        await AssertWarnsAsync("good:2 good:2");

        var scaled = await RunAsync($"compose -p shop -f {file} scale web=4");
        Assert.DoesNotContain("2 of 4 replicas have no node", scaled.Text, StringComparison.Ordinal);

        async Task AssertWarnsAsync(string images)
        {
            var answer = await RunAsync($"compose -p shop -f {file} up --no-push-local --resolve-image never --wait");
            Assert.True(answer.IsAccepted, answer.Text);
            Assert.Equal(2, answer.Text.Split($"{Warning}, and will start").Length);
            Assert.Equal(images, Swarm.Images("web"));
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task UpdateOfTheLastReadyReplica_WarnsOfTheOutage(bool isRouted)
    {
        await Swarm.DeployAsync(Web("good:1", isRouted));
        await TakeOutAsync("c", "down");
        var ofTwo = await RunAsync("service update shop_web --image good:2 --dry-run");
        await TakeOutAsync("b", "down");

        var ofOne = await RunAsync("service update shop_web --image good:2 --dry-run");

        Assert.DoesNotContain("will be down", ofTwo.Text, StringComparison.Ordinal);
        Assert.Contains("shop_web will be down until a new task is ready", ofOne.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task MinimumOfReadyReplicas_KeepsTheOthers_UntilTheNodeReturns(bool isRouted)
    {
        await Swarm.DeployAsync(new ServiceSpec(Web("good:1", isRouted)) { MinReady = 2 });
        await TakeOutAsync("c", "down");
        Swarm.FewestServing = int.MaxValue;

        var answer = await RunAsync("service update shop_web --image good:2");
        await PassAsync(30);

        Assert.Contains($"for now: {Warning}, and min-ready is 2", answer.Text, StringComparison.Ordinal);
        Assert.Equal("good:1 good:1", Swarm.Images("web"));
        await BringBackAsync("c");
        Assert.Equal(("good:2 good:2 good:2", 2), (Swarm.Images("web"), Swarm.FewestServing));
    }

    [Fact]
    public async Task ServiceCommands_ThatWait_SucceedAndWarn()
    {
        await Swarm.DeployAsync(Web("good:1"));
        await TakeOutAsync("c", "drained");

        await AssertWarnsAsync("service update shop_web --image good:2", "good:2 good:2");
        await AssertWarnsAsync("service rollback shop_web", "good:1 good:1");

        async Task AssertWarnsAsync(string command, string images)
        {
            var answer = await RunAsync($"{command} --detach=false");
            Assert.True(answer.IsAccepted, answer.Text);
            Assert.Contains($"Warning: {Warning}, and will start", answer.Text, StringComparison.Ordinal);
            Assert.Equal(images, Swarm.Images("web"));
        }
    }

    private static ServiceSpec Web(string image, bool isRouted = false)
    {
        var spec = isRouted ? Routed(image, replicas: 3) : Spec("web", image, replicas: 3);
        spec.Task.Placement = new Placement { MaxReplicas = 1 };
        return spec;
    }

    private static ServiceSpec Reserving(string image, long mebibytes)
    {
        var spec = Spec("web", image, replicas: 3);
        spec.Task.Placement = new Placement();
        spec.Task.Resources = new ResourceRequirements { Reservations = new() { MemoryBytes = mebibytes << 20 } };
        return spec;
    }

    private void AssertSucceeded(Release release, string images)
    {
        Assert.True(release.Outcome == ReleaseOutcome.Succeeded, release.Reason);
        var entry = release.Services.Single(service => service.Name == "shop_web");
        Assert.Contains(Warning, entry.Warning, StringComparison.Ordinal);
        Assert.Equal(images, Swarm.Images("web"));
    }

    private async Task TakeOutAsync(string id, string how)
    {
        Change<Node>(id, node =>
        {
            node.Status.State = how == "down" ? NodeState.Down : NodeState.Ready;
            node.Spec.Availability = how == "down" ? Availability.Active : Availability.Drain;
            node.Spec.ForceDrain = how == "forced";
        });
        await PassAsync(5);
    }

    private Task BringBackAsync(string id)
    {
        Change<Node>(id, node =>
        {
            node.Status.State = NodeState.Ready;
            node.Spec = new NodeSpec { Membership = node.Spec.Membership };
        });
        return PassAsync(30);
    }
}
