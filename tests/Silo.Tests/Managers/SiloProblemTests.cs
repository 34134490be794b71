using Microsoft.Extensions.Time.Testing;
using Orleans.Runtime;
using SwarmOrleans.Contracts;
using SwarmOrleans.Silo.ControlApi;
using SwarmOrleans.Silo.Membership;
using SwarmOrleans.Store;

namespace SwarmOrleans.Tests.Silo.Managers;

/// <summary>A manager whose silo does not start makes no tasks: everybody who looks at it is told.</summary>
public sealed class SiloProblemTests
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task SiloThatCannotReachAnother_IsAProblemOfItsManager_UntilItHasStarted()
    {
        var time = new FakeTimeProvider();
        await using var managers = new TestManagers();
        var manager = await managers.AddAsync("m1", time);
        var store = manager.Store;
        var other = await AddSiloAsync(store, "m2");

        var starting = manager.StartSiloAsync();
        await PassAsync(time, () => store.Current.Find<Manager>("m1")!.Problem.Length > 0);
        Assert.Contains("silo", store.Current.Find<Manager>("m1")!.Problem, StringComparison.Ordinal);
        Assert.Equal(HealthCheckResponse.Types.ServingStatus.NotServing, await HealthAsync(store, ""));
        Assert.Equal(HealthCheckResponse.Types.ServingStatus.Serving, await HealthAsync(store, "Raft"));

        await SiloHostTests.DeclareDeadAsync(new StoreMembershipTable(store), other);
        await PassAsync(time, () => store.Current.Find<Manager>("m1") is { Problem: "", SiloAddr.Length: > 0 });
        await starting;
        Assert.Equal(HealthCheckResponse.Types.ServingStatus.Serving, await HealthAsync(store, ""));
    }

    // A silo of another manager, as the membership table has it.
    private static async Task<SiloAddress> AddSiloAsync(SwarmStore store, string managerId)
    {
        var now = Google.Protobuf.WellKnownTypes.Timestamp.FromDateTime(DateTime.UtcNow);
        var silo = SiloAddress.New(new System.Net.IPEndPoint(System.Net.IPAddress.Loopback, 9), 1);
        await store.CommitAsync(
            new StoreTransaction().Create(new SiloTable { Id = "membership", Version = 1 }).Create(
                new SiloMember { Id = silo.ToParsableString(), SiloName = managerId, Status = (int)SiloStatus.Active, StartTime = now, IAmAliveTime = now, Revision = 1 }),
            Stop);
        return silo;
    }

    // Orleans itself keeps the machine's time.
    private static async Task PassAsync(FakeTimeProvider time, Func<bool> isReached)
    {
        using var limit = StoreWaits.Limit();
        while (!isReached())
        {
            time.Advance(TimeSpan.FromSeconds(1));
            await Task.Delay(20, limit.Token);
        }
    }

    private static async Task<HealthCheckResponse.Types.ServingStatus> HealthAsync(ISwarmStore store, string service) =>
        (await new HealthService(store).Check(new HealthCheckRequest { Service = service }, null!)).Status;
}
