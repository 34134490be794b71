using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Stacks;
using SwarmOrleans.Store;
using SwarmOrleans.Tests.Simulation.Checkers;
using SwarmOrleans.Tests.Simulation.World;
using Result = SwarmOrleans.Contracts.Release.Types.Outcome;

namespace SwarmOrleans.Tests.Simulation.Scenarios;

/// <summary>
/// Good and bad releases of an app and its migration. No client follows them, and the leader crashes at a random step
/// of each. Every seed must come to the same history (REL-1).
/// </summary>
internal sealed class ReleaseSeries(int seed) : ManagerFaultScenario
{
    private const string Stack = "shop";

    private readonly Random _random = new(seed);
    private readonly List<Result> _expected = [];
    private readonly HashSet<string> _migrations = [];

    private StoreView View => World.Observer.Current;

    public override void Look(ClusterState state, SwarmTask? old, SwarmTask? now)
    {
        if (old is null && now is { ServiceAnnotations.Name: "shop_migrate" })
        {
            Assert.True(_migrations.Add(now.Spec.Container.Image), "a migration runs twice");
        }
    }

    protected override async Task RunAsync()
    {
        await World.StartAsync();
        await DeployAsync(Behaviour.Working, Behaviour.Good, version: 1);
        await ExpectAsync(running: 1, Result.Succeeded);

        // After a new migration, the old version of this unrouted app would not start again (REL-19).
        await DeployAsync(Behaviour.Working, Behaviour.Crashing, version: 2, schema: 1);
        await ExpectAsync(running: 1, Result.RolledBack);
        await DeployAsync(Behaviour.Working, Behaviour.Missing, version: 3);
        await ExpectAsync(running: 1, Result.RolledBack);
        await DeployAsync(Behaviour.Working, Behaviour.Good, version: 4);
        await World.PauseAsync(_random.NextDouble() * 4);
        await DeployAsync(Behaviour.Working, Behaviour.Good, version: 5);
        await ExpectAsync(running: 5, Result.Superseded, Result.Succeeded);
        await DeployAsync(Behaviour.Crashing, Behaviour.Good, version: 6);
        await ExpectAsync(running: 5, Result.Failed);

        var manager = World.Managers["m1"];
        var releases = new StackReleases(manager.Store, World.Ids, manager.Clock);
        var request = new RollBackStackRequest { Name = Stack, Number = 1 };
        await releases.RollBackAsync(await releases.PrepareAsync(request, default), default);
        await ExpectAsync(running: 1, Result.Succeeded);
    }

    private static Annotations NameOf(string service) =>
        new() { Name = $"{Stack}_{service}", Labels = { ["com.docker.stack.namespace"] = Stack } };

    private async Task DeployAsync(string migration, string behaviour, int version, int? schema = null)
    {
        var migrate = new ServiceSpec(Job("", $"{migration}:{schema ?? version}")) { Annotations = NameOf("migrate") };
        var condition = ServiceDependency.Types.Condition.Completed;
        var app = new ServiceSpec
        {
            Annotations = NameOf("app"),
            Replicated = new ReplicatedService { Replicas = 2 },
            Task = new TaskSpec { Container = new ContainerSpec { Image = $"{behaviour}:{version}" } },
            DependsOn = { new ServiceDependency { Service = migrate.Annotations.Name, Condition = condition } },
            Update = new UpdateConfig
            {
                Parallelism = 1,
                Order = UpdateConfig.Types.UpdateOrder.StartFirst,
                FailureAction = UpdateConfig.Types.FailureAction.Rollback,
            },
        };
        var manager = World.Managers["m1"];
        var request = new DeployStackRequest { Name = Stack, Services = { migrate, app } };
        await new StackDeployments(manager.Store, World.Ids, manager.Clock).DeployAsync(request, default);
    }

    private async Task ExpectAsync(int running, params Result[] outcomes)
    {
        await World.PauseAsync(_random.NextDouble() * 12);
        await FaultsAsync();
        _expected.AddRange(outcomes);
        Assert.Equal(_expected, View.ReleasesOf(Stack).Select(release => release.Outcome));
        var tasks = View.Tasks.OfService(Named("shop_app").Id).Where(task => task.Status.State == TaskState.Running);
        var image = $"{Behaviour.Good}:{running}";
        Assert.Equal([image, image], tasks.Select(task => task.Spec.Container.Image));
    }
}
