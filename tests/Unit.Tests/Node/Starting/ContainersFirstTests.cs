using Microsoft.Extensions.Time.Testing;
using SwarmOrleans.Contracts;
using SwarmOrleans.Daemon.Starting;
using Phase = SwarmOrleans.Contracts.ContainerLifecycle.Types.Phase;

namespace SwarmOrleans.Tests.Unit.Daemon;

public sealed class ContainersFirstTests
{
    private readonly FakeTimeProvider _time = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public void OnlyLiveContainers_ThatRestartInPlace_AreExpected()
    {
        SwarmTask[] tasks =
        [
            Stored(inPlace: true, Phase.Running),
            Stored(inPlace: true, Phase.Unhealthy),
            Stored(inPlace: true, Phase.Stopped),
            Stored(inPlace: false, Phase.Running),
        ];

        Assert.Equal(2, ContainersFirst.CountExpected(tasks));
    }

    [Theory]
    [InlineData(0, null)]
    [InlineData(2, 2)]
    public async Task Wait_Ends_WhenTheContainersRun(int expected, int? running)
    {
        var first = new ContainersFirst(_time);
        _time.Advance(TimeSpan.FromSeconds(1));
        var waiting = first.WaitAsync(Stop);
        Assert.False(waiting.IsCompleted);

        await first.WatchAsync(expected, _ => Task.FromResult(running), Stop);

        await waiting;
    }

    [Theory]
    [InlineData(1, 2)]
    [InlineData(60, 20)]
    public async Task ContainerThatNeverRuns_DelaysTheRest_OnlyForABoundedTime(int secondsSoFar, int delay)
    {
        var first = new ContainersFirst(_time);
        _time.Advance(TimeSpan.FromSeconds(secondsSoFar));
        var watching = first.WatchAsync(1, _ => Task.FromResult<int?>(0), Stop);
        var waiting = first.WaitAsync(Stop);

        _time.Advance(TimeSpan.FromSeconds(delay - 0.1));
        Assert.False(waiting.IsCompleted);

        _time.Advance(TimeSpan.FromSeconds(0.1));
        await Task.WhenAll(waiting, watching);
    }

    private static SwarmTask Stored(bool inPlace, Phase phase) => new()
    {
        DesiredState = TaskState.Running,
        Spec = new TaskSpec { Container = new ContainerSpec(), Restart = new RestartPolicy { InPlace = inPlace } },
        Status = new SwarmTaskStatus
        {
            State = TaskState.Running,
            Container = new ContainerStatus { Lifecycle = new ContainerLifecycle { Phase = phase } },
        },
    };
}
