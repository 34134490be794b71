using Microsoft.Extensions.Logging.Abstractions;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Docker;
using SwarmOrleans.Agent.Nodes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Testing;

namespace SwarmOrleans.Tests.Unit.Agent.Conditions;

public sealed class EngineConditionTests : IDisposable
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly VirtualThread _thread = new();
    private readonly List<bool> _negotiations = [];
    private bool _isAway;
    private bool _isStopped;
    private TimeSpan _negotiationTime;

    public void Dispose() => _thread.Dispose();

    [Fact]
    public void ShortAbsence_IsNoCondition_ButTheVersionIsNegotiatedAgain()
    {
        var monitor = StartMonitor();
        _isAway = true;
        _thread.Advance(Second * 14.5);
        Assert.Null(monitor.Fault);
        _isAway = false;
        _negotiations.Clear();
        _thread.Advance(Second);
        Assert.Equal([true], _negotiations);
    }

    [Fact]
    public void LongAbsence_IsAnOutage_UntilTheFirstAnswer()
    {
        var monitor = StartMonitor();
        _isAway = true;
        _thread.Advance(Second * 21);
        Assert.Equal("refused", monitor.Fault);
        Assert.True(monitor.Outage.IsCancellationRequested);
        _isAway = false;
        _thread.Advance(Second);
        Assert.Null(monitor.Fault);
        Assert.False(monitor.Outage.IsCancellationRequested);
    }

    [Fact]
    public void Stop_IsNamed_WhileItLasts_AndAShortOneIsNoCondition()
    {
        var monitor = StartMonitor();
        _isAway = true;
        _isStopped = true;
        _thread.Advance(Second * 14.5);
        Assert.Null(monitor.Fault);
        _thread.Advance(Second * 7);
        Assert.True(monitor is { Fault: not null, IsStopped: true });
        _isStopped = false;
        _thread.Advance(Second);
        Assert.True(monitor is { Fault: not null, IsStopped: false });
    }

    [Theory]
    [InlineData(12)]
    [InlineData(50)]
    public void SlowEngine_IsResponsiveWithItsFirstAnswer_AndStaysSo(int seconds)
    {
        var monitor = StartMonitor();
        _negotiationTime = Second * seconds;
        _thread.Advance(Second * (43 + seconds));
        var outage = monitor.Outage;
        _thread.Advance(Second * 600);
        Assert.False(outage.IsCancellationRequested);
    }

    [Fact]
    public void ContainersThatWereNeverVisible_AreNotTakenForStopped()
    {
        var engine = new FakeEngineHealth();
        var container = new ContainerStatus { ContainerId = "c1", Pid = 7 };
        var status = new SwarmTaskStatus { State = TaskState.Running, Container = container };
        var monitor = new ConditionMonitor(engine, [], _thread.Time, NullLogger.Instance)
        {
            Sampler = new HostSampler(_ => null, _ => null),
        };
        _ = monitor.RunAsync(() => [(new SwarmTask(), status)], CancellationToken.None);
        _thread.Advance(Second * 61);
        engine.Fault = "frozen";
        _thread.Advance(Second * 61);
        Assert.False(Assert.Single(monitor.Report().Conditions).IsExhausted);

        engine.Fault = null;
        engine.RunningContainers.Add("c1");
        _thread.Advance(Second * 5);
        engine.Fault = "refused";
        engine.RunningContainers.Clear();
        _thread.Advance(Second * 31);
        Assert.True(Assert.Single(monitor.Report().Conditions).IsExhausted);
    }

    [Theory]
    [InlineData("c1", true, false)]
    [InlineData("", false, false)]
    [InlineData("c1", false, true)]
    public void TasksAreLost_OnlyIfTheirContainersAreKnownToHaveStopped(string id, bool isRunning, bool isExhausted)
    {
        var engine = new FakeEngineHealth { Fault = "refused" };
        engine.RunningContainers.Add(isRunning ? id : "another");
        var status = new SwarmTaskStatus { State = TaskState.Running, Container = new() { ContainerId = id } };
        var monitor = new ConditionMonitor(engine, [], _thread.Time, NullLogger.Instance)
        {
            Sampler = new HostSampler(_ => null, _ => null),
        };
        _ = monitor.RunAsync(() => [(new SwarmTask(), status)], CancellationToken.None);
        _thread.Advance(Second * 26);
        Assert.False(Assert.Single(monitor.Report().Conditions).IsExhausted);
        _thread.Advance(Second * 5);
        Assert.Equal(isExhausted, Assert.Single(monitor.Report().Conditions).IsExhausted);
        engine.Fault = null;
        Assert.Empty(monitor.Report().Conditions);
    }

    private EngineMonitor StartMonitor()
    {
        var monitor = new EngineMonitor(ProbeAsync, _thread.Time, NullLogger.Instance);
        _ = monitor.RunAsync(CancellationToken.None);
        return monitor;
    }

    private async Task ProbeAsync(bool negotiates, TimeSpan timeout, CancellationToken cancellationToken)
    {
        _negotiations.Add(negotiates);
        if (_isAway)
        {
            throw new TaskException("refused", inner: _isStopped ? new EngineStoppedException() : null);
        }

        var latency = negotiates ? _negotiationTime : TimeSpan.Zero;
        await Task.Delay(latency < timeout ? latency : timeout, _thread.Time, cancellationToken);
        if (latency >= timeout)
        {
            throw new TaskException("timed out");
        }
    }
}
