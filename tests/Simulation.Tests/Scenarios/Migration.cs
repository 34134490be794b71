using SwarmOrleans.Contracts;
using SwarmOrleans.Tests.Simulation.Checkers;
using SwarmOrleans.Tests.Simulation.World;

namespace SwarmOrleans.Tests.Simulation.Scenarios;

/// <summary>An app depends on a migration, whose second version fails. Only migrated versions of the app ever get a task (DEP-2, DEP-3).</summary>
internal sealed class Migration : ManagerFaultScenario
{
    private readonly HashSet<string> _migrated = [];

    public override void Look(ClusterState state, SwarmTask? old, SwarmTask? now)
    {
        if (now is { ServiceAnnotations.Name: "migrate", Status.State: TaskState.Complete })
        {
            _migrated.Add(VersionOf(now));
        }
        else if (now is { ServiceAnnotations.Name: "app" })
        {
            Assert.Contains(VersionOf(now), _migrated);
        }
    }

    protected override async Task RunAsync()
    {
        await World.StartAsync();
        await DeployAsync(Behaviour.Working, "1", expected: "1");
        await DeployAsync(Behaviour.Crashing, "2", expected: "1");
        Assert.True(Named("app").DependencyWait.Failed);
        await DeployAsync(Behaviour.Working, "3", expected: "3");
    }

    private static string VersionOf(SwarmTask task) => task.Spec.Container.Image.Split(':')[1];

    private List<SwarmTask> Running() => [.. World.Observer.Current.Tasks.OfService(Named("app").Id).Where(t => t.Status.State == TaskState.Running)];

    private async Task DeployAsync(string migration, string version, string expected)
    {
        await ApplyAsync(Job("migrate", $"{migration}:{version}"));
        await ApplyAsync(new ServiceSpec
        {
            Annotations = new Annotations { Name = "app" },
            Replicated = new ReplicatedService { Replicas = 2 },
            Task = new TaskSpec { Container = new ContainerSpec { Image = $"{Behaviour.Good}:{version}" } },
            DependsOn = { new ServiceDependency { Service = "migrate", Condition = ServiceDependency.Types.Condition.Completed } },
        });
        Running().Take(1).ToList().ForEach(t => World.Agents[t.NodeId].Machine.End(t.Id, 1));
        await FaultsAsync();
        Assert.Equal([expected, expected], Running().Select(VersionOf));
    }
}
