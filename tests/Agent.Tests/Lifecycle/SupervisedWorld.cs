using Microsoft.Extensions.Logging.Abstractions;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Tasks;
using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Testing;
using SwarmOrleans.Tests.Unit.Agent.Guarding;
using Condition = SwarmOrleans.Contracts.RestartPolicy.Types.RestartCondition;

namespace SwarmOrleans.Tests.Unit.Agent.Restarting;

/// <summary>A task with the volume "data" behind the real guard, under either policy, in virtual time.</summary>
internal sealed class SupervisedWorld : IDisposable
{
    private readonly VirtualThread _thread = new();
    private readonly CancellationTokenSource _session = new();
    private readonly VolumeGuard _guard;
    private TaskRunner _runner = null!;

    public SupervisedWorld()
    {
        Container = new FakeContainer(_thread.Time);
        _guard = new VolumeGuard(Engine, _ => LocalTaskState.Unknown, _thread.Time, NullLogger.Instance);
        Engine.Containers.Add(new EngineContainer { Id = "c", Name = "c", Writes = ["data"] });
        Engine.Copy = new ObservedCopy { Identity = new CopyIdentity { Id = "copy", Generation = 2 } };
    }

    public FakeGuardedEngine Engine { get; } = new();

    public FakeContainer Container { get; }

    public SwarmTaskStatus Status => _runner.Status;

    /// <summary>Each status that the managers have been told.</summary>
    public List<SwarmTaskStatus> Reports { get; } = [];

    public void Start(bool inPlace, bool mayUpgradeData = false)
    {
        var mount = new Mount { Type = Mount.Types.Type.Volume, Source = "data", Target = "/data" };
        _ = _guard.RunAsync(Engine, _session.Token);
        Run(new SwarmTask
        {
            Id = "t",
            ServiceAnnotations = new Annotations(),
            Spec = new TaskSpec
            {
                Container = new ContainerSpec { Mounts = { mount } },
                Restart = new RestartPolicy { Condition = Condition.Any, InPlace = inPlace },
            },
            DesiredState = TaskState.Running,
            MayUpgradeData = mayUpgradeData,
        });
    }

    public void Assign(Action<SwarmTask> change)
    {
        var task = _runner.Assigned.Clone();
        change(task);
        _runner.Update(task);
        Pass(30);
    }

    /// <param name="meanwhile">Happens while no agent runs. It may change the assignment.</param>
    public void RestartAgent(Action<SwarmTask>? meanwhile = null)
    {
        _thread.Finish(_runner.StopAsync());
        var task = new SwarmTask(_runner.Assigned) { Status = Status };
        meanwhile?.Invoke(task);
        Run(task);
    }

    public void Exit(int code)
    {
        Container.Exit(code);
        Pass(30);
    }

    public void Pass(double seconds)
    {
        _thread.Settle();
        for (var i = 0; i < seconds * 2; i++)
        {
            _thread.Time.Advance(TimeSpan.FromSeconds(0.5));
            _thread.Settle();
        }
    }

    public void Skip(TimeSpan time) => _thread.Time.Advance(time);

    public void Dispose()
    {
        _session.Cancel();
        _thread.Finish(_runner.StopAsync());
        _session.Dispose();
        _thread.Dispose();
    }

    private void Run(SwarmTask task)
    {
        var inputs = new FakeExecutor().Inputs;
        _runner = new TaskRunner(task, Container, inputs, _thread.Time, (_, status) => Reports.Add(status))
        {
            Guard = _guard.Starts,
        };
        _runner.Start();
        Pass(30);
    }
}
