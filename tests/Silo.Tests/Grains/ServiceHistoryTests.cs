using SwarmOrleans.Contracts;
using SwarmOrleans.Control.History;
using SwarmOrleans.Silo.Grains;
using SwarmOrleans.Silo.History;
using SwarmOrleans.Testing;

namespace SwarmOrleans.Tests.Silo.Grains;

/// <summary>The history on several silos.</summary>
public sealed class ServiceHistoryTests
{
    [Fact]
    public async Task History_OutlivesTheManager_ThatRecordedIt()
    {
        await using var test = TestStore.Create();
        await using var cluster = await GrainCluster.StartAsync(3, test.Store, TimeProvider.System);
        var silo = cluster.Silos.Silos[1];
        var description = new NodeDescription { Hostname = "m2", Capabilities = { NodeCapabilities.History.Name } };
        await test.CreateAsync(new Node { Id = silo.Name, Description = description }, new Manager { Id = silo.Name });
        await using var own = new ManagerHistory(test.Store, TimeProvider.System);
        var copies = new HistoryCopies(own, test.Store, () => cluster.Grains, TimeProvider.System);

        // As a manager of version 0.3.0 sends them.
        var at = DateTimeOffset.UnixEpoch;
        Decision[] decisions = [.. Enumerable.Range(0, 900).Select(i => new Decision(at.AddSeconds(i), $"{i}"))];
        await cluster.GrainsOf(1).GetGrain<IServiceHistoryGrain>("web").AddAsync(decisions);
        var keeper = cluster.Grains.GetGrain<IHistoryKeeperGrain>(silo.Name);
        await keeper.AddAsync("web", decisions);
        Assert.Equal("899", (await keeper.GetAsync("web"))[^1].Text);
        for (var attempt = 0; (await copies.PullAsync()).Count > 0; attempt++)
        {
            Assert.InRange(attempt, 0, 10);
        }

        await cluster.Silos.KillSiloAsync(silo, TestContext.Current.CancellationToken);
        await cluster.Silos.WaitForLivenessToStabilizeAsync(true);
        var (list, _) = await copies.ListEventsAsync(new EventFilter(new(), test.Store.Current, deployer: null));
        Assert.Equal(decisions.Select(d => (1ul, d.Text)), list.Events.Select(e => (e.Count, e.Text)));
        Assert.StartsWith("manager m2 does not answer", Assert.Single(list.Warnings), StringComparison.Ordinal);
    }
}
