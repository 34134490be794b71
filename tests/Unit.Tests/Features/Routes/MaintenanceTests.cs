using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Routes;
using SwarmOrleans.Store;
using SwarmOrleans.Tests.Unit.Releases;
using static SwarmOrleans.Tests.Unit.Releases.ReleaseWorld;

namespace SwarmOrleans.Tests.Unit.HttpRoutes;

/// <summary><c>compose maintenance</c>, from the managers to a real proxy.</summary>
public sealed class MaintenanceTests : ProxyWorld
{
    private readonly ReleaseWorld _world = new();

    public MaintenanceTests()
    {
        var config = new IngressConfig { Id = IngressConfig.RowId, Spec = new IngressSpec { Enabled = true } };
        _world.Commit(new StoreTransaction().Create(config));
    }

    [Theory]
    [InlineData("shop", "192.0.2.0/24", "503")]
    [InlineData("shop", "127.0.0.1", "200")]
    [InlineData("blog", "192.0.2.0/24", "200")]
    public async Task Proxy_ServesThePage_ExceptToAllowedClients(string stack, string allowed, string status)
    {
        await _world.DeployAsync(Routed("good:1"));
        await SetAsync(isOn: true, allowed);
        await StartBackendAsync("task");
        var route = new ServiceRoute { Host = "a.internal", TargetPort = 80, PlainHttp = true };
        Apply(new ProxyItem { Id = "service", Service = new ProxyService { Stack = stack, Routes = { route } } });
        Apply(ProxyItems.Of(_world.View, _world.View.IngressConfig)!);

        var lines = await RawAsync("/");

        Assert.Equal(status, lines[0].Split(' ')[1]);
        Assert.Equal(status == "503", lines.Contains("Retry-After: 60"));
    }

    [Fact]
    public async Task Maintenance_OutlastsReleases_AndIsShownUntilItEnds()
    {
        await _world.DeployAsync(Routed("good:1"));
        Assert.True((await SetAsync(isOn: true)).HasChanged);
        Assert.False((await SetAsync(isOn: true)).HasChanged);

        var started = await _world.StartAsync(Routed("good:2"));
        await _world.EndAsync(started);

        Assert.Contains(started.Warnings, warning => warning.Contains("maintenance off", StringComparison.Ordinal));
        Assert.Single(MaintenanceNotices.ProblemsOf(_world.View));
        await SetAsync(isOn: false);
        Assert.Empty(MaintenanceNotices.ProblemsOf(_world.View));
    }

    [Fact]
    public async Task InvalidAddress_OrAProjectWithoutRoutes_IsRefused()
    {
        var error = await Assert.ThrowsAsync<UseCaseException>(() => SetAsync(isOn: true));
        Assert.Contains("project shop is not deployed, or has no route", error.Message);
        error = await Assert.ThrowsAsync<UseCaseException>(() => SetAsync(isOn: true, "office"));
        Assert.Contains("allow: must be an IP address", error.Message);
    }

    private Task<SetMaintenanceResponse> SetAsync(bool isOn, params string[] allowed)
    {
        var request = new SetMaintenanceRequest { Stack = Stack, IsOn = isOn, Allow = { allowed } };
        return new MaintenanceSwitch(_world.Store, _world.Time).SetAsync(request, Stop);
    }
}
