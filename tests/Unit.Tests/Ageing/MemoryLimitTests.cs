using System.Net;
using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.History;
using SwarmOrleans.EngineApi;
using SwarmOrleans.Raft.Snapshots;
using SwarmOrleans.Silo.History;
using SwarmOrleans.Silo.Serving;
using SwarmOrleans.Silo.TaskLogs;
using SwarmOrleans.Store;
using SwarmOrleans.Store.Encryption;
using SwarmOrleans.Store.Proposing;
using SwarmOrleans.Store.Watching;
using SwarmOrleans.Testing;

namespace SwarmOrleans.Tests.Unit.Ageing;

public sealed class MemoryLimitTests
{
    private const int MiB = 1 << 20;

    private readonly FakeTimeProvider _time = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task WaitsThatTimeOutOrAreCancelled_LeaveNothingOnTheSignalOrTheToken()
    {
        var signal = new AsyncSignal();
        using var life = new CancellationTokenSource();
        var before = RetainedMemory.Of(signal, life);
        for (var i = 0; i < 200; i++)
        {
            var timed = signal.WaitAsync(TimeSpan.FromSeconds(1), _time, life.Token);
            using var call = new CancellationTokenSource();
            var cancelled = signal.WaitAsync(call.Token);
            _time.Advance(TimeSpan.FromSeconds(1));
            await call.CancelAsync();
            Assert.False(await timed);
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);
        }

        RetainedMemory.Of(signal, life).MustNotExceed(before, slack: 1024);
    }

    [Fact]
    public async Task WritesThatAreRefusedWithoutQuorum_LeaveNoWaitForALeader()
    {
        await using var test = TestStore.Create(_time);
        using var life = new CancellationTokenSource();
        test.Log.LoseLeadership();
        var serving = new ServingStore(test.Store, _time);
        _ = serving.RunAsync(life.Token);
        _time.Advance(TimeSpan.FromMinutes(1));
        var before = RetainedMemory.Of(test);
        for (var i = 0; i < 500; i++)
        {
            var result = await serving.CommitAsync(new StoreTransaction().Remove<Secret>("s"), life.Token);
            Assert.Equal(CommitOutcome.Unavailable, result.Outcome);
        }

        RetainedMemory.Of(test).MustNotExceed(before, slack: 16 << 10);
        await life.CancelAsync();
    }

    [Fact]
    public async Task DeletedSecrets_LeaveTheStoresMemory()
    {
        await using var test = TestStore.Create(_time);
        for (var i = 0; i < 30; i++)
        {
            await CreateAndRemoveSecretAsync(test);
            _time.Advance(WatchBudget.BurstAge);
        }

        test.Log.Entries.Clear();
        var recent = RetainedMemory.Of(test).Bytes;
        Assert.InRange(recent, MiB, WatchBudget.MaxBytes + (4 * MiB));

        _time.Advance(WatchBudget.OldAge);
        Assert.InRange(RetainedMemory.Of(test).Bytes, 0, recent - (WatchBudget.MaxBytes / 2));
    }

    [Fact]
    public async Task BurstOfRemovals_DoesNotEndAWatch_AndIsDroppedWithoutAnotherChange()
    {
        await using var test = TestStore.Create(_time);
        for (var i = 0; i < 12; i++)
        {
            await CreateAndRemoveSecretAsync(test);
        }

        Assert.Equal(1ul, (await test.Store.WatchAsync(0, Stop).FirstAsync(Stop)).Version);
        Assert.True(WatchBudget.IsExceeded(WatchBudget.MaxBurstBytes + 1, TimeSpan.Zero, stateSize: 0));

        _time.Advance(WatchBudget.BurstAge);
        await Assert.ThrowsAsync<CompactedException>(async () => await test.Store.WatchAsync(0, Stop).FirstAsync(Stop));
    }

    [Theory]
    [InlineData(1, 16)]
    [InlineData(16, 48)]
    [InlineData(40, 60)]
    public void RaftLog_OfALargeState_StaysNearItsSize(int stateMiB, int logMiB)
    {
        var last = new SnapshotDescriptor(1, 1, stateMiB * MiB, "");
        var limits = Enumerable.Range(1, 3)
            .Select(port => new SnapshotSchedule(16 * MiB, new IPEndPoint(IPAddress.Loopback, port)).BytesAfter(last));
        Assert.Equal(logMiB * MiB, limits.Max());
    }

    [Fact]
    public async Task LeaderThatAppendsNothing_QueuesLimitedBytesOfItsFollowers()
    {
        var options = new SwarmStoreOptions { ManagerId = "m", BootId = "b", Keyring = Keyring.Generate() };
        var appending = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var log = new LocalLog();
        log.Lead(1);
        log.BeforeAppend = () =>
        {
            appending.TrySetResult();
            return new IOException("the disk is full");
        };
        using var cipher = new FrameCipher(options.Keyring);
        await using var proposer = new Proposer(options, log, cipher, new PendingCommands(options));
        var command = new byte[MiB];

        Assert.Equal(64, Enumerable.Range(0, 100).Count(_ => proposer.Submit([command])));

        proposer.Start();
        await appending.Task;
        Assert.True(proposer.Submit([command]));
    }

    [Fact]
    public void SpecsThatClientsHaveRead_AreLimitedInBytes()
    {
        var cache = new SpecVersionCache<ConfigSpec>();
        for (var i = 0ul; i < 20; i++)
        {
            var spec = new ConfigSpec { Data = ByteString.CopyFrom(new byte[MiB]) };
            cache.Add("id", new ObjectVersion { Index = i }, spec);
        }

        Assert.InRange(RetainedMemory.Of(cache).Bytes, 3 * MiB, 5 * MiB);
    }

    [Fact]
    public void QueuedEvents_AreTruncated_AndLimitedInBytes()
    {
        var queue = new EventQueue();
        var text = new string('x', MiB);
        for (var i = 0; i < 10_000; i++)
        {
            queue.Add([TimelineEvents.New(default, new Timestamp(), text)]);
        }

        var queued = queue.Peek();
        Assert.Equal(2000, queued[0].Text.Length);
        Assert.InRange(RetainedMemory.Of(queue).Bytes, 12 * MiB, 18 * MiB);
        Assert.Equal(10_000 - queued.Length, (int)queue.Remove(queued));
    }

    [Fact]
    public void FollowedLogOfAScheduledJob_ForgetsOldRuns_AndStillSkipsRepeatedLines()
    {
        var position = new LogPosition(_time);
        var line = new LogMessage();
        for (var i = 0; i < 5000; i++)
        {
            _time.Advance(TimeSpan.FromMinutes(1));
            line = new LogMessage { Context = new() { TaskId = $"t{i}" }, Timestamp = _time.GetUtcNow().ToTimestamp() };
            position.Take([line]);
        }

        Assert.InRange(RetainedMemory.Of(position).All<Timestamp>().Count(), 1, 2100);
        position.Resume(new LogSubscriptionOptions());
        Assert.Empty(position.Take([line]));
    }

    private static async Task CreateAndRemoveSecretAsync(TestStore test)
    {
        var spec = new SecretSpec { Annotations = new() { Name = "files" }, Data = ByteString.CopyFrom(new byte[MiB]) };
        await test.CreateAsync(new Secret { Id = "s", Spec = spec });
        (await test.Store.CommitAsync(new StoreTransaction().Remove<Secret>("s"), Stop)).MustBeCommitted();
    }
}
