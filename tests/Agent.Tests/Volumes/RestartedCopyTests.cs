using Microsoft.Extensions.Logging.Abstractions;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Tests.Unit.Agent.Guarding;

/// <summary>Restarts in place on the volume "data", whose generation the managers know as 5 (VOL-11, LIF-2).</summary>
public sealed class RestartedCopyTests : IDisposable
{
    private readonly World _world = new();
    private readonly CancellationTokenSource _session = new();
    private readonly VolumeGuard _guard;

    public RestartedCopyTests()
    {
        _guard = new VolumeGuard(_world, _ => LocalTaskState.Unknown, TimeProvider.System, NullLogger.Instance);
        _ = _guard.RunAsync(_world, _session.Token);
    }

    public void Dispose()
    {
        _session.Cancel();
        _session.Dispose();
    }

    [Theory]
    [InlineData(false, 7)]
    [InlineData(true, 5)]
    public async Task Restarts_NeedNoManager_AndThoseOfAWriterRaiseTheGeneration(bool isReadOnly, ulong expected)
    {
        var task = await RunningAsync(isReadOnly);

        Assert.False((await RestartAsync(task)).Waits);
        Assert.False((await RestartAsync(task)).Waits);

        Assert.Equal(expected, _world.Identity.Generation);
    }

    [Fact]
    public async Task CopyFromBeforeARestart_Waits_AlsoIfTheManagersHaveMissedThat_UntilItIsAccepted()
    {
        var task = await RunningAsync();
        var copy = _world.Identity;
        await RestartAsync(task);
        _world.Identity = copy;
        Assert.True((await RestartAsync(task)).Waits);

        _world.HasQuorum = true;
        Assert.Equal("older", (await RestartAsync(task)).WaitReason);

        _world.Expected = copy.Generation;
        Assert.False((await RestartAsync(task)).Waits);
        _world.HasQuorum = false;
        Assert.False((await RestartAsync(task)).Waits);
    }

    [Fact]
    public async Task OlderCopy_IsNotRaised_ByATaskThatSharesIt()
    {
        var first = await RunningAsync();
        var second = await RunningAsync();
        var copy = _world.Identity;
        await RestartAsync(first);
        _world.Identity = copy;

        Assert.True((await RestartAsync(second)).Waits);
        Assert.Equal(copy, _world.Identity);
    }

    [Fact]
    public async Task OlderCopy_ThatWasAcceptedAfterTheNodesReport_StartsAtOnce()
    {
        var task = await RunningAsync();
        var copy = _world.Identity;
        await RestartAsync(task);
        _world.Generations.NoteReported("data", _world.Identity);
        _world.Identity = copy;
        _world.HasQuorum = true;

        Assert.False((await RestartAsync(task)).Waits);
    }

    [Fact]
    public async Task ContentThatARestoreHasPutBack_IsNoOlderCopy()
    {
        var task = await RunningAsync();
        await RestartAsync(task);
        await RestartAsync(task);
        _world.Identity = new CopyIdentity { Id = "copy", Generation = 6, InstalledVersion = 90 };
        _world.HasQuorum = true;

        Assert.False((await RestartAsync(task)).Waits);
    }

    [Fact]
    public async Task FullDisk_DoesNotHoldARestart()
    {
        var task = await RunningAsync();
        _world.IsFull = true;

        var decision = await RestartAsync(task);

        Assert.False(decision.Waits);
        Assert.Equal(["the disk is full"], decision.Warnings);
    }

    private async Task<TaskGuard> RunningAsync(bool isReadOnly = false)
    {
        var mount = new Mount { Type = Mount.Types.Type.Volume, Source = "data", Readonly = isReadOnly };
        var spec = new TaskSpec { Container = new ContainerSpec { Mounts = { mount } } };
        var guard = _guard.Starts.For(new SwarmTask { Id = "task", Spec = spec });
        await guard.RememberAsync(_session.Token);
        return guard;
    }

    private async Task<GuardDecision> RestartAsync(TaskGuard guard)
    {
        var decision = await guard.CheckAsync(new ContainerObservation("container", RunState.Exited), _session.Token);
        if (!decision.Waits)
        {
            await guard.RememberAsync(_session.Token);
        }

        return decision;
    }

    // An engine with one volume, and managers that expect the highest generation that they have been told.
    private sealed class World : IGuardedEngine, IGuardClient
    {
        public KeyedGate IdentityGate { get; } = new();

        public StoredGenerations Generations { get; } = new();

        public CopyIdentity Identity { get; set; } = new() { Id = "copy", Generation = 5 };

        public ulong Expected { get; set; } = 5;

        public bool HasQuorum { get; set; }

        public bool IsFull { get; set; }

        public Task<IReadOnlyList<EngineContainer>> ListContainersAsync(CancellationToken cancellationToken) =>
            Task.FromResult<IReadOnlyList<EngineContainer>>([]);

        public Task<string> GetMemberNodeIdAsync(CancellationToken cancellationToken) => Task.FromResult("");

        public Task StopContainerAsync(string id, TimeSpan? grace, CancellationToken cancellationToken) =>
            throw new NotSupportedException();

        public Task<ObservedCopy> ObserveAsync(string volume, CancellationToken cancellationToken) =>
            Task.FromResult(new ObservedCopy { Volume = volume, Identity = Identity });

        public Task<bool> StoreIdentityAsync(IdentityUpdate update, CancellationToken cancellationToken)
        {
            if (IsFull)
            {
                throw new TaskException("the disk is full");
            }

            Identity = update.Next;
            return Task.FromResult(true);
        }

        public Task<AdmitTaskResponse> AdmitAsync(AdmitTaskRequest request, CancellationToken cancellationToken)
        {
            if (!HasQuorum)
            {
                throw new IOException("no leader");
            }

            var found = request.Copies[0].Identity;
            var response = new AdmitTaskResponse { WaitReason = found.Generation < Expected ? "older" : "" };
            Expected = Math.Max(Expected, found.Generation);
            if (request.WantsUpdates && response.WaitReason.Length == 0)
            {
                var next = new CopyIdentity(found) { Generation = found.Generation + 1 };
                response.Updates.Add(new IdentityUpdate { Volume = "data", Previous = found, Next = next });
            }

            return Task.FromResult(response);
        }

        public Task<IdentifyContainersResponse> IdentifyAsync(
            IdentifyContainersRequest request, CancellationToken cancellationToken) =>
            throw new NotSupportedException();
    }
}
