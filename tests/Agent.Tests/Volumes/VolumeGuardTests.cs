using Google.Protobuf.WellKnownTypes;
using Microsoft.Extensions.Logging.Abstractions;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Tasks;
using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Testing;
using Kind = SwarmOrleans.Contracts.ContainerVerdict.Types.Kind;

namespace SwarmOrleans.Tests.Unit.Agent.Guarding;

/// <summary>
/// The task "new" of the project "shop" is to write the volume "data" and /srv/db on node "n" (VOL-9, VOL-10).
/// </summary>
public sealed class VolumeGuardTests : IDisposable
{
    private readonly VirtualThread _thread = new();
    private readonly FakeExecutor _executor = new();
    private readonly FakeGuardedEngine _engine = new();
    private readonly CancellationTokenSource _session = new();
    private readonly Dictionary<string, LocalTaskState> _local = [];
    private readonly List<SwarmTaskStatus> _reports = [];
    private readonly VolumeGuard _guard;

    public VolumeGuardTests()
    {
        _guard = new VolumeGuard(_engine, id => _local.GetValueOrDefault(id), _thread.Time, NullLogger.Instance);
        _engine.Containers.Add(TaskContainer("new") with { IsRunning = false, Writes = ["data", "/srv/db"] });
    }

    private bool HasStarted => _executor.Calls.Contains("new start");

    public void Dispose()
    {
        _session.Cancel();
        _thread.Settle();
        _session.Dispose();
        _thread.Dispose();
    }

    [Theory]
    [InlineData("data", true)]
    [InlineData("/srv/db", true)]
    [InlineData("/srv", true)]
    [InlineData("/srv/db/wal", true)]
    [InlineData("/srv/db2", false)]
    [InlineData("data2", false)]
    public void StoppingPredecessor_IsWaitedFor_IfItWritesTheSameData(string source, bool waits)
    {
        _engine.Containers.Add(TaskContainer("old") with { Writes = [source] });
        _local["old"] = LocalTaskState.Stopping;

        Start();
        Assert.Equal(!waits, HasStarted);
        Pass(600);
        Assert.Equal(waits ? 1 : 0, _reports.Count(report => report.WaitsForVolume));

        _engine.Containers.RemoveAt(1);
        Pass(3);
        Assert.True(HasStarted);
        Assert.Equal(new { State = TaskState.Running, Err = "" }, new { _reports[^1].State, _reports[^1].Err });
    }

    [Theory]
    [InlineData("/mnt/disk/db", RunState.Exited, true)]
    [InlineData("/mnt/disk/db", RunState.Created, false)]
    [InlineData("/tmp/cache", RunState.Exited, false)]
    public void MissingBindSource_IsWaitedFor_IfTheContainerHadIt(string path, RunState state, bool waits)
    {
        var mount = new Mount { Type = Mount.Types.Type.Bind, Source = path, Target = "/data" };
        var spec = new TaskSpec { Container = new ContainerSpec { Mounts = { mount } } };
        var guard = _guard.Starts.For(new SwarmTask { Id = "new", Spec = spec });
        _ = _guard.RunAsync(_engine, _session.Token);

        _engine.MissingPaths.Add(path);
        Assert.Equal(waits, Check().WaitReason.Contains("mount its disk", StringComparison.Ordinal));
        _engine.MissingPaths.Clear();
        Assert.False(Check().Waits);

        GuardDecision Check()
        {
            var check = guard.CheckAsync(new ContainerObservation("new", state), _session.Token);
            _thread.Settle();
            Assert.True(check.IsCompleted);
            return check.Result;
        }
    }

    [Theory]
    [InlineData(false, true, false, true)]
    [InlineData(false, true, true, true)]
    [InlineData(false, false, false, false)]
    [InlineData(true, true, false, false)]
    public void Restart_NeedsAManager_IfItsSourceWasEmptyWhenTheAgentFoundItRunning(
        bool isOwnStart, bool isEmpty, bool isReadOnly, bool waits)
    {
        var guard = GuardOf(new Mount { Type = Mount.Types.Type.Bind, Source = "/mnt/db", Readonly = isReadOnly });
        _engine.Source = new ObservedSource { MountPoint = "/", IsEmpty = isEmpty };
        if (isOwnStart)
        {
            Assert.False(Waits(guard, RunState.Created));
        }

        Assert.True(guard.RememberAsync(_session.Token).IsCompletedSuccessfully);
        _engine.HasQuorum = false;

        Assert.Equal(waits, Waits(guard, RunState.Exited));
    }

    [Fact]
    public void Restart_NeedsAManager_IfItsVolumeWasMissingWhenTheAgentFoundItRunning()
    {
        var guard = GuardOf(new Mount { Type = Mount.Types.Type.Volume, Source = "data" });
        _engine.Copy.Presence = ObservedCopy.Types.Presence.Missing;
        Assert.True(guard.RememberAsync(_session.Token).IsCompletedSuccessfully);
        _engine.HasQuorum = false;

        Assert.True(Waits(guard, RunState.Exited));
    }

    [Fact]
    public void AcceptedSource_IsCreated_IfItIsTheTasksOwn()
    {
        var guard = GuardOf(new Mount { Type = Mount.Types.Type.Bind, Source = "/mnt/db" });
        _engine.MissingPaths.UnionWith(["/mnt/db", "/other"]);
        _engine.Admission.SourcesToCreate.AddRange(_engine.MissingPaths);

        Assert.False(Waits(guard, RunState.Created));
        Assert.Equal("/other", Assert.Single(_engine.MissingPaths));
    }

    [Fact]
    public void PredecessorThatTheEngineIsStillStarting_IsWaitedFor()
    {
        _engine.Containers.Add(TaskContainer("old") with { IsRunning = false });
        _local["old"] = LocalTaskState.Stopping;

        AssertWaits("container old is still stopping");
    }

    [Fact]
    public void TaskThatOnlyTheManagersKnowToBeUnwanted_IsWaitedFor_AndLeftToItsRunner()
    {
        Add("old", Kind.Unwanted);
        _local["old"] = LocalTaskState.Active;

        AssertWaits("container old should no longer run");
        Assert.Empty(_engine.Stops);
    }

    [Fact]
    public void WantedTasks_Share()
    {
        Add("replica", Kind.Wanted);
        Add("neighbour", Kind.Wanted, nodeId: "other");
        _local["replica"] = LocalTaskState.Active;

        Start();

        Assert.True(HasStarted);
        Assert.Empty(_reports[^1].Warnings);
    }

    [Fact]
    public void WantedTask_WhoseServiceHasGivenTheVolumeUp_IsWaitedFor()
    {
        Add("old", Kind.Wanted).Released.Add("data");

        AssertWaits("until the update of its service replaces it");
    }

    [Fact]
    public void OtherNodesTask_FromBeforeThisAgent_IsSharedOnlyOnceThatNodeHasProvedAlive()
    {
        Add("old", Kind.Wanted, nodeId: "other");
        _engine.Containers[1] = _engine.Containers[1] with { CreatedAt = DateTimeOffset.UnixEpoch };

        AssertWaits("whether that node is alive");
        Pass(60);
        Assert.True(HasStarted);
    }

    [Theory]
    [InlineData(Kind.Unknown, "docker stop old", true)]
    [InlineData(Kind.Lost, "swarmctl node remove --force other", true)]
    [InlineData(Kind.StoppingElsewhere, "docker stop old", false)]
    public async Task ContainerThatIsNotOursToStop_Blocks_AndIsNamed(Kind kind, string command, bool isProblem)
    {
        Add("old", kind, nodeId: "other");

        AssertWaits(command);

        Assert.Empty(_engine.Stops);
        var listed = Assert.Single(await _guard.Sweeper.ListForeignAsync(_session.Token));
        Assert.Equal("old", listed.Name);
        Assert.Equal(isProblem, listed.Remedy.Contains(command, StringComparison.Ordinal));
    }

    [Fact]
    public void Leftover_IsStoppedWithItsGracePeriod_OnlyOnAnAnswerWithQuorum()
    {
        Add("old", Kind.Unwanted).StopGracePeriod = new Duration { Seconds = 90 };
        _engine.HasQuorum = false;
        AssertWaits("no leader");
        Assert.Empty(_engine.Stops);

        _engine.HasQuorum = true;
        Pass(10);

        Assert.Equal(["old 90"], _engine.Stops);
        Assert.True(HasStarted);
    }

    [Fact]
    public void Leftover_ThatAppearsLater_IsStoppedToo()
    {
        Start();
        Add("old", Kind.Unwanted);
        _local["old"] = LocalTaskState.Ended;

        Pass(31);

        Assert.Equal(["old "], _engine.Stops);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void MemberEnginesTask_AndAContainerThatInheritedLabels_AreNeverStopped(bool isMember)
    {
        Add("old", Kind.Unwanted, nodeId: "engine");
        _engine.MemberNodeId = isMember ? "engine" : "";
        _engine.Containers[1] = _engine.Containers[1] with { IsMislabelled = !isMember };

        AssertWaits("docker stop old");
        Assert.Empty(_engine.Stops);
    }

    [Fact]
    public void SameProjectUnderCompose_Blocks_AndIsNamed()
    {
        _engine.Containers.Add(TaskContainer("shop-db-1") with { Task = null, ComposeProject = "shop" });

        AssertWaits("container shop-db-1 has it in use, as Docker Compose still runs this project");
        Assert.Contains("docker compose -p shop stop", _reports[^1].Err, StringComparison.Ordinal);
    }

    [Fact]
    public void ContainerOfComposeRun_IsStoppedByItsName()
    {
        var container = TaskContainer("shop-db-run-1") with { Task = null, ComposeProject = "shop" };
        _engine.Containers.Add(container with { IsComposeOneOff = true });

        AssertWaits("docker stop shop-db-run-1");
    }

    [Fact]
    public void OtherStandaloneContainer_IsAWarning_ThatStaysWithTheTask()
    {
        _engine.Containers.Add(TaskContainer("backup") with { Task = null, ComposeProject = "tools" });

        Start();

        Assert.Equal(TaskState.Running, _reports[^1].State);
        Assert.Equal(["volume data was in use by container backup too when the task started"], _reports[^1].Warnings);
    }

    private TaskGuard GuardOf(Mount mount)
    {
        _ = _guard.RunAsync(_engine, _session.Token);
        var spec = new TaskSpec { Container = new ContainerSpec { Mounts = { mount } } };
        return _guard.Starts.For(new SwarmTask { Id = "new", Spec = spec });
    }

    private bool Waits(TaskGuard guard, RunState state)
    {
        var check = guard.CheckAsync(new ContainerObservation("new", state), _session.Token);
        _thread.Settle();
        Assert.True(check.IsCompleted);
        return check.Result.Waits;
    }

    private EngineContainer TaskContainer(string id, string nodeId = "n") => new()
    {
        Id = id,
        Name = id,
        Task = new TaskLabels { TaskId = id, NodeId = nodeId, ServiceId = $"service-{id}" },
        IsRunning = true,
        CreatedAt = _thread.Time.GetUtcNow(),
        Writes = ["data"],
    };

    private ContainerVerdict Add(string id, Kind kind, string nodeId = "n")
    {
        _engine.Containers.Add(TaskContainer(id, nodeId));
        _engine.Verdicts![id] = new ContainerVerdict { Kind = kind };
        return _engine.Verdicts[id];
    }

    // The task is prepared already.
    private void Start()
    {
        var mount = new Mount { Type = Mount.Types.Type.Volume, Source = "data", Target = "/data" };
        var task = new SwarmTask
        {
            Id = "new",
            NodeId = "n",
            ServiceAnnotations = new Annotations { Labels = { ["com.docker.stack.namespace"] = "shop" } },
            Spec = new TaskSpec { Container = new ContainerSpec { Image = "db", Mounts = { mount } } },
            DesiredState = TaskState.Running,
            Status = new SwarmTaskStatus { State = TaskState.Ready },
        };
        _ = _guard.RunAsync(_engine, _session.Token);
        var runner = new TaskRunner(task, _executor, _executor.Inputs, _thread.Time, (_, s) => _reports.Add(s))
        {
            Guard = _guard.Starts,
        };
        runner.Start();
        _thread.Settle();
    }

    private void AssertWaits(string text)
    {
        Start();
        Pass(40);
        Assert.False(HasStarted);
        Assert.True(_reports[^1].WaitsForVolume);
        Assert.Contains(text, _reports[^1].Err, StringComparison.Ordinal);
    }

    private void Pass(int seconds)
    {
        for (var i = 0; i < seconds; i++)
        {
            _thread.Advance(TimeSpan.FromSeconds(1));
        }
    }
}
