using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;
using SwarmOrleans.Tests.Unit.Control;
using Strategy = SwarmOrleans.Contracts.Placement.Types.Strategy;

namespace SwarmOrleans.Tests.Unit.CommandLine;

/// <summary>Flags, labels and stack files that name the same setting.</summary>
public sealed class ServiceSettingTests : CommandLineTest
{
    private const string Rebalance = "swarmorleans.rebalance";

    private ServiceSpec Spec => World.Store.Current.FindByName<Service>("t_w")!.Spec;

    [Fact]
    public async Task StackLabel_SetsTheField_UntilItIsRemoved()
    {
        await DeployAsync($"{Rebalance}-max-moving=2");
        Assert.Equal(2U, Spec.Rebalance.MaxMoving);
        Assert.Equal("Nothing has changed.", await DeployAsync($"{Rebalance}-max-moving=2"));
        await DeployAsync("");
        Assert.Null(Spec.Rebalance);
    }

    [Theory]
    [InlineData("--rebalance")]
    [InlineData("--placement-strategy=binpack")]
    [InlineData("--update-progress-deadline=1m")]
    public async Task Redeploy_KeepsWhatAFlagSet(string flag)
    {
        await DeployAsync("");
        await DoAsync("service", "update", "t_w", flag);
        var before = Spec;
        await DeployAsync("other=1");
        Assert.Equal((before.Rebalance, before.Task, before.Update?.ProgressDeadline), (Spec.Rebalance, Spec.Task, Spec.Update?.ProgressDeadline));
    }

    [Fact]
    public async Task Flag_ReplacesTheLabelThatItContradicts()
    {
        await DeployAsync($"{Rebalance}=true");
        await DoAsync("service", "update", "t_w", "--rebalance-max-moving=3");
        Assert.Equal((3U, true), (Spec.Rebalance.MaxMoving, Spec.Annotations.Labels.ContainsKey(Rebalance)));
        await DoAsync("service", "update", "t_w", "--rebalance=false");
        Assert.Equal((null, false), (Spec.Rebalance, Spec.Annotations.Labels.ContainsKey(Rebalance)));
    }

    [Fact]
    public async Task LabelFlags_SetAndClearTheField()
    {
        await DoAsync("service", "create", "--name=t_w", "--label=swarmorleans.placement-strategy=binpack", "x");
        Assert.Equal(Strategy.Binpack, Spec.Task.Placement.Strategy);
        await DoAsync("service", "update", "t_w", "--label-rm=swarmorleans.placement-strategy");
        Assert.Equal(Strategy.Default, Spec.Task.Placement.Strategy);
    }

    [Theory]
    [InlineData("--label=swarmorleans.rebalance=false", "conflicts with a flag")]
    [InlineData("--label=swarmorleans.rebalanc=true", "unknown setting")]
    [InlineData("--placement-strategy=tight", "must be spread, binpack or default")]
    public Task InvalidSetting_IsRefused(string flag, string message) => FailsAsync(message, "service", "create", "--rebalance", flag, "x");

    [Fact]
    public async Task LabelsThatAnEarlierReleaseIgnored_DoNotAffectAScale()
    {
        var spec = ControlWorld.Spec("t_w", s => s.Annotations.Labels[Rebalance] = s.Annotations.Labels["swarmorleans.team"] = "blue");
        await World.CreateAsync(new Service { Id = "s1", Spec = spec });
        await DoAsync("service", "update", "t_w", "--replicas=2");
        Assert.Equal((2UL, null), (Spec.Replicated.Replicas, Spec.Rebalance));
    }

    [Fact]
    public async Task ClusterDefaults_HaveFlags()
    {
        var spec = new ClusterSpec { Annotations = new Annotations { Name = "default" }, Orchestration = new OrchestrationConfig(), CaConfig = new CAConfig() };
        await World.CreateAsync(new Cluster { Id = "c1", Spec = spec, RootCa = new RootCA() });
        await DoAsync("cluster", "update", "default", "--placement-strategy=binpack", "--revision-history=3");
        spec = World.Store.Current.Cluster!.Spec;
        Assert.Equal((Strategy.Binpack, 3U), (spec.PlacementStrategy, spec.Orchestration.RevisionHistoryLimit));
        Assert.Matches("Placement strategy +: binpack", await DoAsync("cluster", "inspect", "default"));
    }

    private Task<string> DeployAsync(string label) =>
        StoreAsync($$"""services: {w: {image: x, deploy: {labels: [{{label}}] } } }""", "stack", "deploy", "--detach", "-c", "-", "t");
}
