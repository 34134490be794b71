using Microsoft.Extensions.Logging.Abstractions;
using SwarmOrleans.Contracts;
using SwarmOrleans.Silo.History;
using SwarmOrleans.Silo.Reconciling;
using SwarmOrleans.Silo.Scheduling;
using SwarmOrleans.Store;
using SwarmOrleans.Tests.Unit.Control;

namespace SwarmOrleans.Tests.Unit.Silo.History;

/// <summary>What the reconciler and the scheduler note about their decisions, on a real store.</summary>
public sealed class DecisionFormatterTests : IAsyncDisposable
{
    private readonly ControlWorld _world = new();
    private readonly DecisionJournal _journal = new(TimeProvider.System, NullLogger<DecisionJournal>.Instance);

    [Fact]
    public async Task Decisions_AreToldWithTheirReasons()
    {
        await _world.CreateAsync(NodeOf("n1", "alpha"));
        var web = await _world.CreateServiceAsync("web", s => s.Replicated.Replicas = 2);
        await ReconcileAsync(web);
        await PlaceAsync();
        Assert.Equal(
            [
                "2 a task is created: the service has fewer tasks than desired",
                "1 a task is placed on alpha, which had 0 of the service's tasks and 0 in all",
                "1 a task is placed on alpha, which had 1 of the service's tasks and 1 in all",
            ],
            await ToldAsync());

        var failed = _world.Store.Current.Tasks.OfService(web.Id).First().Clone();
        (failed.Status.State, failed.Status.Err) = (TaskState.Failed, "exit code 3");
        await _world.CommitAsync(new StoreTransaction().Update(failed));
        await ReconcileAsync(web);
        Assert.Equal(["1 a task is replaced: it has failed: exit code 3"], await ToldAsync());

        await _world.UpdateServiceAsync(_world.Store.Current.Find<Service>(web.Id)!, s => s.Replicated.Replicas = 0);
        await ReconcileAsync(web);
        Assert.Equal(["2 a task is stopped: the service has more tasks than desired"], await ToldAsync());
    }

    [Fact]
    public async Task TaskWithoutANode_IsToldWithTheFilter()
    {
        await _world.CreateAsync(NodeOf("n1", "alpha"));
        var web = await _world.CreateServiceAsync("web", s => s.Task.Placement = new Placement { Constraints = { "node.labels.gpu == yes" } });
        await ReconcileAsync(web);
        await PlaceAsync();
        Assert.Equal("1 a task is pending: no suitable node (scheduling constraints not satisfied on 1 node)", (await ToldAsync())[^1]);
    }

    public ValueTask DisposeAsync() => _world.DisposeAsync();

    private Task<ReconcileResult> ReconcileAsync(Service service) =>
        new ServiceRunner(_world.Store, new RandomIdSource(new Random(_world.Store.Current.Version.GetHashCode())), _world.Time, _journal).ReconcileAsync(service.Id, ControlWorld.Stop);

    private Task PlaceAsync()
    {
        var work = new PlacementWork(_world.Store, _world.Time, _world.Store.Leadership.Term, _journal);
        work.Feed(_world.Store.Current);
        return work.PlaceAsync(ControlWorld.Stop);
    }

    private async Task<List<string>> ToldAsync()
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(ControlWorld.Stop);
        var told = new List<string>();
        await Task.WhenAny(_journal.RunAsync(
            async (_, decisions) =>
            {
                told.AddRange(decisions.Select(d => $"{d.Count} {d.Text}"));
                await stop.CancelAsync();
            },
            stop.Token));
        return told;
    }

    private static Node NodeOf(string id, string name) => new()
    {
        Id = id,
        Spec = new NodeSpec(),
        Status = new NodeStatus { State = NodeStatus.Types.State.Ready },
        Description = new NodeDescription { Hostname = name },
    };
}
