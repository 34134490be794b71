using SwarmOrleans.Contracts;
using SwarmOrleans.Store;
using SwarmOrleans.Testing;

namespace SwarmOrleans.Tests.Silo.Managers;

public sealed class StoredStateTests
{
    public static TheoryData<int> Formats => [.. StoredState.All.Select(s => s.Format)];

    [Theory]
    [MemberData(nameof(Formats))]
    public async Task ManagerGoesOn_WithTheStateOfAnEarlierVersion_AYearLater(int format)
    {
        await using var manager = new RealManager { Former = new StoredState(format), Time = new LaterTime(TimeSpan.FromDays(366)) };
        await manager.InitializeAsync();

        var view = manager.Store.Current;
        string[] project = format >= 4 ? ["shop_api", "shop_nightly"] : [];
        string[] services = ["large", "lost", "once", .. project, "web", "worker"];
        Assert.Equal(services, view.All<Service>().Select(s => s.Spec.Annotations.Name).Order());
        if (format >= 4)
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
