using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Silo.Reconciling;
using SwarmOrleans.Store;
using SwarmOrleans.Store.Proposing;
using SwarmOrleans.Testing;
using SwarmOrleans.Tests.Unit.CommandLine;
using SwarmOrleans.Tests.Unit.Control;

namespace SwarmOrleans.Tests.Unit.ServiceSettings;

/// <summary>Command lines against the real reconciler. The test plays the scheduler and the agent of one node.</summary>
public abstract class ReconciledTest : CommandLineTest
{
    private readonly RandomIdSource _ids = new(new Random(11));

    private protected Service Named(string name) => World.Store.Current.FindByName<Service>(name)!;

    /// <summary>The tasks that are meant to run and have not ended.</summary>
    private protected List<SwarmTask> Live(string name) => [.. World.Store.Current.Tasks.OfService(Named(name).Id).Where(t => t.IsWanted() && !t.HasEnded())];

    private protected string Images(string name) => string.Join(' ', Live(name).Select(t => t.Spec.Container.Image));

    private protected async Task<string> ServiceAsync(string line)
    {
        var output = await DoAsync(["service", .. line.Split(' ')]);
        await ReconcileAsync();
        return output;
    }

    private protected Task RefusedAsync(string line, string message) => FailsAsync(message, ["service", .. line.Split(' ')]);

    /// <summary>Live tasks reach the state, and the others stop.</summary>
    private protected async Task ReportAsync(string name, TaskState state)
    {
        if (World.Store.Current.Find<Node>("n1") is null)
        {
            await World.CreateAsync(ReadyNode("n1"));
        }

        foreach (var task in World.Store.Current.Tasks.OfService(Named(name).Id).Where(t => !t.HasEnded()).Select(t => t.Clone()))
        {
            (task.NodeId, task.Status) = ("n1", new SwarmTaskStatus { State = task.IsWanted() ? state : TaskState.Shutdown, Timestamp = World.Time.GetUtcNow().ToTimestamp() });
            await World.CommitAsync(new StoreTransaction().Update(task));
        }

        // After a shorter step the store would take the writes for a burst, and wait for the next on a clock that stands still.
        await ReconcileAsync(2 * BurstDetector.MaxGap);
    }

    private protected async Task ReconcileAsync(TimeSpan after = default)
    {
        World.Time.Advance(after);
        for (ulong seen = 0; seen != World.Store.Current.Version;)
        {
            seen = World.Store.Current.Version;
            foreach (var service in World.Store.Current.All<Service>())
            {
                Assert.NotEqual(0UL, (await new ServiceRunner(World.Store, _ids, World.Time).ReconcileAsync(service.Id, ControlWorld.Stop)).Version);
            }

            foreach (var pulled in World.Store.Current.All<SwarmTask>().Select(Pulls.Answered).OfType<SwarmTask>())
            {
                await World.CommitAsync(new StoreTransaction().Update(pulled));
            }
        }
    }

    private protected static Node ReadyNode(string id, HostAccessOffer? offer = null) => new()
    {
        Id = id,
        Spec = new NodeSpec(),
        Status = new NodeStatus { State = NodeStatus.Types.State.Ready },
        Description = new NodeDescription
        {
            Hostname = id,
            HostAccess = offer,
            Capabilities = { FrozenCapabilities.Of(allowsExec: true) },
        },
    };
}
