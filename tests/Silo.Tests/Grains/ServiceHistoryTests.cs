using Microsoft.Extensions.DependencyInjection;
using SwarmOrleans.Silo.Grains;
using SwarmOrleans.Silo.History;
using SwarmOrleans.Testing;

namespace SwarmOrleans.Tests.Silo.Grains;

/// <summary>Histories of services, on several silos.</summary>
public sealed class ServiceHistoryTests
{
    [Fact]
    public async Task History_OutlivesTheManagers_ThatKeptIt()
    {
        await using var test = TestStore.Create();
        await using var cluster = await GrainCluster.StartAsync(4, test.Store, TimeProvider.System);
        await cluster.GrainsOf(1).GetGrain<IServiceHistoryGrain>("web").AddAsync([New("made"), New("placed")]);

        // Each manager has a copy; the grain itself was on the first that goes.
        Assert.All(cluster.Silos.Silos, silo => Assert.Equal(2, silo.ServiceProvider.GetRequiredService<HistoryCache>().Of("web").Count));
        await cluster.Silos.KillSiloAsync(cluster.Silos.Silos[1], TestContext.Current.CancellationToken);
        await cluster.Silos.WaitForLivenessToStabilizeAsync(true);
        await cluster.GrainsOf(1).GetGrain<IServiceHistoryGrain>("web").AddAsync([New("replaced")]);
        await cluster.Silos.KillSiloAsync(cluster.Silos.Silos[1], TestContext.Current.CancellationToken);
        await cluster.Silos.WaitForLivenessToStabilizeAsync(true);

        var all = await cluster.GrainsOf(0).GetGrain<IServiceHistoryGrain>("web").ListAsync();
        Assert.Equal([(1L, "made"), (2L, "placed"), (3L, "replaced")], all.Select(d => (d.Number, d.Text)));
    }

    private static Decision New(string text) => new(DateTimeOffset.UnixEpoch, text);
}
