using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Explaining;
using SwarmOrleans.Orchestration.Placing;
using Condition = SwarmOrleans.Contracts.RestartPolicy.Types.RestartCondition;

namespace SwarmOrleans.Tests.Unit.Orchestration.Explaining;

/// <summary>Specs that are warned of, and that the warnings are true: the real reconciler is at work beside them.</summary>
public sealed class SpecWarningsTests
{
    [Fact]
    public void SwapLimit_IsWarnedOf_OnlyWithoutAMemoryLimit()
    {
        var spec = new ServiceSpec { Task = new TaskSpec { Resources = new() { SwapBytes = 1 << 30 } } };
        Assert.Equal(["memory swap: has no effect without a memory limit"], SpecWarnings.Of(spec));

        spec.Task.Resources.Limits = new() { MemoryBytes = 1 << 30 };
        Assert.Empty(SpecWarnings.Of(spec));
    }

    [Theory]
    [InlineData(2, 5, 5, false)]
    [InlineData(2, 5, 10, false)]
    [InlineData(1, 5, 5, false)]
    [InlineData(3, 5, 12, false)]
    [InlineData(2, 5, 11, true)]
    [InlineData(1, 5, 6, true)]
    [InlineData(3, 5, 120, true)]
    [InlineData(2, 5, 0, true)]
    [InlineData(2, 1, 5, true)]
    public void RestartLimit_ThatNoWindowHasRoomFor_IsWarnedOf(int attempts, int delay, int window, bool ends)
    {
        var policy = new RestartPolicy { Condition = Condition.OnFailure, MaxAttempts = (ulong)attempts, Delay = Seconds(delay), Window = Seconds(window) };
        var world = new ServiceWorld(1, 1, s => s.Task.Restart = policy) { Agent = t => t.DesiredState == TaskState.Ready ? TaskState.Ready : TaskState.Failed };
        var made = new HashSet<string>();
        world.Invariant = w => made.UnionWith(w.Tasks.Select(t => t.Id));
        world.Finish(TimeSpan.FromMinutes(10));
        Assert.Equal(ends, made.Count == attempts + 1);
        Assert.Equal(ends ? 0 : 1, SpecWarnings.Of(world.Service!.Spec).Count);
        var holds = Explain(world).Holds;
        Assert.Equal(ends, holds.All(h => h.Kind != Hold.Types.Kind.EndlessRestarts));
        Assert.Equal(ends, holds.Any(h => h.Kind == Hold.Types.Kind.RestartAttempts));
    }

    [Fact]
    public void RestartLimit_ThatIsNeverAskedFor_IsNotWarnedOf()
    {
        Assert.Empty(SpecWarnings.Of(new ServiceSpec()));
        Assert.Empty(SpecWarnings.Of(new ServiceSpec { Task = new TaskSpec { Restart = new RestartPolicy { MaxAttempts = 1, Window = Seconds(1) } } }));
        Assert.Empty(SpecWarnings.Of(new ServiceSpec { Task = new TaskSpec { Restart = new RestartPolicy { Condition = Condition.Any, Window = Seconds(1) } } }));
    }

    [Fact]
    public void DelayBetweenTasks_ThatAreReplacedAllAtOnce_IsWarnedOf()
    {
        var delayed = new UpdateConfig { Delay = Seconds(10) };
        Assert.StartsWith("update: all tasks are replaced at once", Assert.Single(SpecWarnings.Of(new ServiceSpec { Update = delayed })), StringComparison.Ordinal);
        Assert.StartsWith("rollback: ", Assert.Single(SpecWarnings.Of(new ServiceSpec { Rollback = delayed })), StringComparison.Ordinal);
        Assert.Empty(SpecWarnings.Of(new ServiceSpec { Update = new UpdateConfig(), Rollback = new UpdateConfig { Parallelism = 2, Delay = Seconds(1) } }));
    }

    [Fact]
    public void CrashLoopWithoutALimit_IsExplained_AlsoWhileATaskRuns()
    {
        var world = new ServiceWorld(1, 1);
        world.Settle();
        for (var i = 0; i < 3; i++)
        {
            world.SetState(world.Running.Single(), TaskState.Failed);
            world.Finish(TimeSpan.FromSeconds(10));
        }

        Assert.Single(world.Running);
        Assert.StartsWith("tasks are in a crash loop", Explain(world).Summary, StringComparison.Ordinal);
        world.Advance(TimeSpan.FromMinutes(2));
        Assert.Equal("the service is up to date", Explain(world).Summary);
    }

    private static ServiceExplanation Explain(ServiceWorld world) => ServiceExplainer.Explain(world.Service!, new ExplainInput
    {
        AllNodes = () => world.Nodes.Values,
        FindNode = id => world.Nodes.GetValueOrDefault(id),
        TasksOnNode = id => world.Tasks.Where(t => t.NodeId == id),
        TasksOfService = _ => world.Tasks,
        FindService = _ => world.Service,
        FindProgress = _ => world.Progress,
        Cluster = world.Cluster,
        Now = world.Now,
    });

    private static Duration Seconds(int seconds) => Duration.FromTimeSpan(TimeSpan.FromSeconds(seconds));
}
