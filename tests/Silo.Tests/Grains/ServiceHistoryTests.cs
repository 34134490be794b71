using Microsoft.Extensions.DependencyInjection;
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
        var description = new NodeDescription { Hostname = "m2" };
        await test.CreateAsync(new Node { Id = silo.Name, Description = description }, new Manager { Id = silo.Name });
        await using var own = new ManagerHistory(test.Store, TimeProvider.System);
        var copies = new HistoryCopies(own, test.Store, () => cluster.Grains, TimeProvider.System);

        var texts = Enumerable.Range(0, 900).Select(i => $"{i}").ToList();
        var journal = cluster.Silos.GetSiloServiceProvider(silo.SiloAddress)
            .GetRequiredService<ManagerHistory>().Journal;
        texts.ForEach(text => journal.Note("web", text));
        for (var attempt = 0; (await copies.PullAsync()).Count > 0; attempt++)
        {
            Assert.InRange(attempt, 0, 10);
        }

        await cluster.Silos.KillSiloAsync(silo, TestContext.Current.CancellationToken);
        await cluster.Silos.WaitForLivenessToStabilizeAsync(true);
        var (list, _) = await copies.ListEventsAsync(new EventFilter(new(), test.Store.Current, deployer: null));
        Assert.Equal(texts.Order(), list.Events.Select(e => e.Text).Order());
        Assert.StartsWith("manager m2 does not answer", Assert.Single(list.Warnings), StringComparison.Ordinal);
    }
}
