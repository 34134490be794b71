using SwarmOrleans.Contracts;
using SwarmOrleans.Store;
using SwarmOrleans.Testing;

namespace SwarmOrleans.Tests.Silo.Managers;

public sealed class StoredStateTests
{
    public static TheoryData<string> Names => [.. StoredState.All.Select(s => s.Name)];

    [Theory]
    [MemberData(nameof(Names))]
    public async Task ManagerGoesOn_WithTheStateOfAnEarlierVersion_AYearLater(string name)
    {
        var state = new StoredState(name);
        await using var manager = new RealManager { Former = state, Time = new LaterTime(TimeSpan.FromDays(366)) };
        await manager.InitializeAsync();

        var view = manager.Store.Current;
        string[] project = state.Format >= 4 ? ["shop_api", "shop_nightly"] : [];
        string[] services = ["large", "lost", "once", .. project, "web", "worker"];
        Assert.Equal(services, view.All<Service>().Select(s => s.Spec.Annotations.Name).Order());
        if (state.Format >= 4)
        {
            Assert.Equal(2, view.Count<Release>());
            Assert.Single(view.All<StoredImage>());
        }

        await manager.Store.CommitAsync(new StoreTransaction().Create(Samples.NewService("new")), TestContext.Current.CancellationToken);
        await manager.Store.WaitForAsync(v => v.Tasks.OfService("new").Count == 1);
    }

    private sealed class LaterTime(TimeSpan by) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + by;
    }
}
