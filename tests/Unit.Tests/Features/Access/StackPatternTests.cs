using System.Net;
using Grpc.Core;
using Microsoft.Extensions.Logging.Abstractions;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Access;
using SwarmOrleans.Control.Nodes;
using SwarmOrleans.Silo.Deploying;
using SwarmOrleans.Store;
using static SwarmOrleans.Tests.Unit.Control.DeployerWorld;

namespace SwarmOrleans.Tests.Unit.Control;

/// <summary>A deployer of pr-*, beside the stacks shop and bank.</summary>
public sealed class StackPatternTests : IAsyncLifetime
{
    private const string Create = "service create --detach --image web --name";

    // These nodes have no overlay, so a route needs a host port.
    private const string Routed = "service create --detach --image web --publish mode=host,target=80 --name";

    private readonly DeployerWorld _world = new();
    private CallInvoker _previews = null!;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        await _world.InitializeAsync();
        _previews = await _world.ConnectDeployerAsync("previews", "pr-*");
    }

    public ValueTask DisposeAsync() => _world.DisposeAsync();

    [Fact]
    public async Task Pattern_EndsInDashStar_AndMatchesNoUnderscore()
    {
        foreach (var pattern in (string[])["*", "pr*", "pr-*-*", "pr-*x", "pr_*"])
        {
            Assert.Matches("stacks: must", await RunAsync(_world.Admin, $"grant add {pattern} --port 80", false));
        }

        string[] stacks = ["pr-1", "pr-a-b", "pr", "pr-", "pr-*", "pr-1_db", "Pr-1", "prod", "xpr-1", "pr-1/x", ""];
        Assert.Equal(["pr-1", "pr-a-b"], stacks.Where(stack => StackPatterns.Cover(["pr-*"], stack)));
        Assert.Matches("owns nothing", await RunAsync(_world.Admin, "grant adopt pr-*", succeeds: false));
    }

    [Fact]
    public async Task Objects_BelongToTheirOwnStack_AndOthersAreOutOfReach()
    {
        await RunAsync(_world.Grpc, $"{Create} shop_web --mount type=volume,src=shop_data,dst=/d");
        await RunAsync(_previews, $"{Create} pr-1_my_web --mount type=volume,src=pr-1_data,dst=/d");
        Assert.Equal("pr-1", _world.View.FindByName<Service>("pr-1_my_web")!.Owner);

        foreach (var list in (string[])["service", "task", "secret", "config", "network", "volume", "route", "grant"])
        {
            Assert.DoesNotMatch("bank|shop", await RunAsync(_previews, $"{list} ls"));
        }

        await DeniedAsync("must begin with", $"{Create} prod_web");
        await DeniedAsync("outside", "stack rm shop --detach");
        await DeniedAsync("not granted", $"{Create} pr-2_web --mount type=volume,src=shop_data,dst=/d");
        await DeniedAsync("not granted", $"{Create} pr-2_web --mount type=volume,src=pr-1_data,dst=/d");
        await DeniedAsync("must begin with", "service create --detach --name pr-2_a --image swarm.localhost/shop/web");
        await DeniedAsync("must begin with", "image rm shop/web");
        var volumes = new LocalVolumeControl.LocalVolumeControlClient(_previews);
        var removal = new LocalVolumeRequest { Volume = "shop_data", NodeId = "n1" };
        await AssertDeniedAsync("outside", volumes.RemoveLocalVolumeAsync(removal, cancellationToken: Stop));
    }

    [Fact]
    public async Task Project_HasThePatternsGrants_AndAPageInTheConsole()
    {
        var file = Path.Combine(_world.StateDirectory, "compose.yaml");
        await File.WriteAllTextAsync(file, """
            services:
              web: { image: web, restart: always, volumes: ["data:/data", "bank_data:/bank"], secrets: [bank_key] }
            volumes: { data: {}, bank_data: { external: true } }
            secrets: { bank_key: { external: true } }
            """, Stop);
        await RunAsync(_world.Admin, "grant add pr-* --secret bank_key --volume bank_data");

        await RunAsync(_previews, $"compose -f {file} -p pr-1 up --no-wait");

        var entry = _world.View.Cluster!.StackGrants.Single(grants => grants.Stack == "pr-1");
        Assert.Equal(new StackGrants { Stack = "pr-1", OwnedVolumes = { "pr-1_data" } }, entry);
        Assert.Matches("bank_key", await RunAsync(await _world.ConnectDeployerAsync("one", "pr-7"), "secret ls"));
        Assert.DoesNotMatch("bank_key", await RunAsync(_world.Grpc, "secret ls"));
        var browser = await _world.LogInAsync("team --stack pr-*");
        Assert.Equal(HttpStatusCode.OK, (await SendAsync(browser, "GET", "/stacks/pr-1")).Status);
        Assert.Equal(HttpStatusCode.NotFound, (await SendAsync(browser, "GET", "/services/bank_db")).Status);
    }

    [Fact]
    public async Task HostGrantOfAPattern_LeavesOutTheHostsOfOthers()
    {
        await RunAsync(_world.Admin, "grant add pr-* --host *.internal --port dynamic");
        await RunAsync(_world.Admin, "grant add shop --host shop.internal");
        await RunAsync(_world.Admin, $"{Routed} tenants --route *.app.internal:80");
        await RunAsync(_previews, $"{Routed} pr-1_web --route pr-1.internal:80");
        await RunAsync(_previews, $"{Routed} pr-1_api --route pr-1.internal/api:80");

        await DeniedAsync("not granted", $"{Routed} pr-2_web --route pr-2.test:80");
        await DeniedAsync("routed outside", $"{Routed} pr-2_web --route bank.internal/login:80");
        await DeniedAsync("routed outside", $"{Routed} pr-2_web --route pr-1.internal/login:80");
        await DeniedAsync("routed outside", $"{Routed} pr-2_web --route one.app.internal:80");
        await DeniedAsync("granted to another", $"{Routed} pr-2_web --route shop.internal:80");
        await RunAsync(_world.Admin, "grant add pr-* --host *.preview.test");
        await DeniedAsync("whole domain", $"{Routed} pr-2_web --route *.preview.test:80");

        await RunAsync(_world.Admin, "grant add pr-2 --host bank.internal");
        await RunAsync(_previews, $"{Routed} pr-2_web --route bank.internal/login:80");
    }

    [Fact]
    public async Task OwnershipOfAPreview_EndsOnlyWhenItsVolumeIsGone()
    {
        var removal = new StoreTransaction();
        foreach (var stack in (string[])["shop", "pr-gone", "pr-kept"])
        {
            var user = stack == "shop" ? _world.Grpc : _previews;
            await RunAsync(user, $"{Create} {stack}_web --mount type=volume,src={stack}_data,dst=/d");
            removal.Remove(_world.View.FindByName<Service>($"{stack}_web")!);
        }

        await RunAsync(_previews, $"{Create} pr-new_web --mount type=volume,src=pr-new_data,dst=/d");
        const string Kept = "pr-kept_data";
        var copy = new VolumeCopy { Id = VolumeCopy.IdOf("n1", Kept), NodeId = "n1", Volume = Kept };
        await _world.CommitAsync(removal.Create(copy));
        var loop = new StackExpiryLoop(_world.Store, TimeProvider.System, NullLogger<StackExpiryLoop>.Instance);

        await loop.StepAsync(Stop);
        Assert.Equal(4, _world.View.Cluster!.StackGrants.Count);
        await loop.StepAsync(Stop);

        Assert.Equal(["shop", "pr-kept", "pr-new"], _world.View.Cluster!.StackGrants.Select(entry => entry.Stack));
        await RunAsync(_previews, $"{Create} pr-gone_web --mount type=volume,src=pr-gone_data,dst=/d");
    }

    private async Task DeniedAsync(string reason, string line) =>
        Assert.Matches(reason, await RunAsync(_previews, line, succeeds: false));
}
