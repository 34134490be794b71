using Microsoft.Extensions.Time.Testing;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Stacks;
using SwarmOrleans.Tests.Unit.Compose;
using SwarmOrleans.Tests.Unit.Silo.LocalVolumes;
using When = SwarmOrleans.Contracts.DeployStackRequest.Types.ResolveImage;

namespace SwarmOrleans.Tests.Unit.Control;

/// <summary>What <c>compose up</c> says when it puts data at risk.</summary>
public sealed class ProjectWarningTests : IDisposable
{
    private readonly ProjectDirectory _directory = new();
    private readonly ClaimWorld _world = new();
    private readonly FakeTimeProvider _time = new();
    private readonly StackDeployments _deployments;
    private char _version = '1';

    public ProjectWarningTests() =>
        _deployments = new StackDeployments(_world.Store, new RandomIdSource(new Random(2)), _time, null, Connect);

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task ServiceOfAnEarlierRelease_IsWarnedOnce_WhenItIsReplaced()
    {
        var earlier = Request("volumes: [/data]");
        earlier.Services[0].Task.Project = null;
        await DeployAsync(earlier);
        Assert.Empty(await DeployAsync(Request("volumes: [/data]")));
        _version = '2';

        var warning = Assert.Single(await DeployAsync(Request("volumes: [/data]")));
        Assert.Matches("^service shop_db .* only if that runs on the same node$", warning);
        Assert.Empty(await DeployAsync(Request("volumes: [/data], environment: [A=b]")));
    }

    [Fact]
    public async Task NodesThatCannotRestartInPlace_AreNamed_IfAChangedServiceMayRunThere()
    {
        await _world.ChangeNodeAsync("b", node => node.Description.IsEngine = true);

        Assert.Matches("^tasks of shop_db may run on b, ", Assert.Single(await DeployAsync(Request("init: true"))));
        Assert.Empty(await DeployAsync(Request("init: true")));
        Assert.Empty(await DeployAsync(Request("deploy: {placement: {constraints: [node.id==a]}}")));
    }

    private DeployStackRequest Request(string keys)
    {
        var stack = _directory.Read($"{{services: {{db: {{image: db, {keys}}}}}, volumes: {{data: }}}}").Stack;
        return new DeployStackRequest
        {
            Name = "shop",
            Networks = { stack.Networks.Select(network => network.Spec) },
            Services = { stack.Services },
            ResolveImage = When.Always,
        };
    }

    private async Task<List<string>> DeployAsync(DeployStackRequest request)
    {
        Assert.Empty((await _deployments.PinImagesAsync(request, Stop)).Warnings);
        return [.. (await _deployments.ReleaseAsync(request, Stop)).Warnings];
    }

    private TagRepository Connect(ImageReference image, string registryAuth) =>
        new(() => Task.FromResult($"sha256:{new string(_version, 64)}"));
}
