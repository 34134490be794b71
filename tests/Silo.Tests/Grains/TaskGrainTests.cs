using Microsoft.Extensions.Time.Testing;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.GrainInterfaces;
using SwarmOrleans.Silo.Grains;
using SwarmOrleans.Silo.Lifecycle;
using SwarmOrleans.Silo.Stats;
using SwarmOrleans.Testing;

namespace SwarmOrleans.Tests.Silo.Grains;

public sealed class TaskGrainTests : IAsyncLifetime, ITaskInspector
{
    private readonly FakeTimeProvider _time = new(new DateTimeOffset(2030, 1, 1, 0, 0, 0, TimeSpan.Zero));
    private TestStore _test = null!;
    private GrainCluster _cluster = null!;
    private Task _answer = Task.CompletedTask;
    private int _requests;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _test = TestStore.Create(_time);
        var node = Samples.NewNode("n1");
        var web = Samples.NewService("web");
        await _test.CreateAsync(Samples.NewCluster(), node, web, Samples.NewTask(web, "t", TaskState.Running, "n1"));
        _cluster = await GrainCluster.StartAsync(2, _test.Store, _time, this);
    }

    public async ValueTask DisposeAsync()
    {
        await _cluster.DisposeAsync();
        await _test.DisposeAsync();
    }

    async Task<TaskInspection> ITaskInspector.InspectAsync(SwarmTask task)
    {
        var number = Interlocked.Increment(ref _requests);
        await _answer;
        return new TaskInspection { IsRunning = true, Processes = { new TaskProcess { Pid = $"{number}" } } };
    }

    [Fact]
    public async Task HundredCallers_CauseOneRequestASecond_AlsoAfterTheGrainsSiloIsKilled()
    {
        var doomed = ReaderOn(0);
        var survivor = ReaderOn(1);
        await ReadAsync(doomed);
        await PollForFiveSecondsAsync(doomed, survivor);
        Assert.Equal(6, _requests);

        var host = _cluster.Silos.Silos[0];
        var grain = _cluster.Grains.GetGrain<ILiveTaskGrain>("t").GetGrainId();
        Assert.True(_cluster.Silos.TryGetGrainContext(grain, out var activation));
        Assert.Equal(host.SiloAddress, activation.Address.SiloAddress);
        await _cluster.Silos.KillSiloAsync(host, Stop);

        using var limit = StoreWaits.Limit();
        LiveTask[] answers;
        do
        {
            limit.Token.ThrowIfCancellationRequested();
            answers = await HundredAsync(survivor);
            Assert.All(answers, live => Assert.True(live.IsReady));
        }
        while (answers.Any(live => live.Inspection is null));

        await PollForFiveSecondsAsync(survivor);
        Assert.Equal(12, _requests);
    }

    [Fact]
    public async Task SlowFailure_IsSharedToo_AndUsageIsShownWhileItIsRecent()
    {
        var reader = ReaderOn(0);
        var answer = new TaskCompletionSource();
        _answer = answer.Task;
        var waiting = HundredAsync(reader);
        await _cluster.Grains.GetGrain<INodeUsageShardGrain>(NodeUsageShard.KeyOf("n1"))
            .AddAsync([new("n1", null, [new("t", new(0, 7, 9), 0)])]);
        answer.SetException(new NodeStreamException("node n1 is not responding"));

        Assert.All(
            [.. await waiting, .. await HundredAsync(reader)],
            live => Assert.Equal(("node n1 is not responding", true), (live.Error, live.IsReady)));
        Assert.Equal(1, _requests);

        _answer = Task.CompletedTask;
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(9, (await ReadAsync(reader)).Usage.MemoryBytes);
        _time.Advance(TimeSpan.FromSeconds(20));
        Assert.Null((await ReadAsync(reader)).Usage);
    }

    [Fact]
    public async Task TenThousandTasks_AreDeployedAndMeasured_WithoutATaskGrain()
    {
        await _test.CreateAsync(Samples.NewService("many", replicas: 10_000));
        using var limit = StoreWaits.Limit();
        while (_test.Store.Current.Tasks.OfService("many").Count < 10_000)
        {
            await _cluster.Grains.GetGrain<IServiceGrain>("many").ReconcileAsync().WaitAsync(limit.Token);
        }

        var samples = _test.Store.Current.Tasks.OfService("many").Select(t => new TaskSample(t.Id, new(0, 1, 1), 0));
        await _cluster.Grains.GetGrain<INodeUsageShardGrain>(NodeUsageShard.KeyOf("n1"))
            .AddAsync([new("n1", null, [.. samples])]);
        await _cluster.Grains.GetGrain<IServiceUsageGrain>("many").AddAsync([.. samples], []);

        Assert.Equal(0, await TaskGrainsAsync());
        await ReadAsync(ReaderOn(0));
        Assert.Equal(1, await TaskGrainsAsync());
    }

    private static Task<LiveTask> ReadAsync(LiveTaskReader reader) =>
        reader.ReadAsync("t", Caller.Local, requiresProcesses: true, Stop);

    private static Task<LiveTask[]> HundredAsync(params LiveTaskReader[] readers) =>
        Task.WhenAll(Enumerable.Range(0, 100).Select(caller => ReadAsync(readers[caller % readers.Length])));

    private async Task PollForFiveSecondsAsync(params LiveTaskReader[] readers)
    {
        var before = _requests;
        for (var quarter = 1; quarter <= 20; quarter++)
        {
            _time.Advance(TimeSpan.FromMilliseconds(250));
            var expected = $"{before + (quarter / 4)}";
            Assert.All(await HundredAsync(readers), live => Assert.Equal(expected, live.Inspection.Processes[0].Pid));
        }
    }

    private LiveTaskReader ReaderOn(int silo)
    {
        var grains = _cluster.GrainsOf(silo);
        return new LiveTaskReader(_test.Store, id => grains.GetGrain<ILiveTaskGrain>(id), _time);
    }

    private async Task<int> TaskGrainsAsync()
    {
        var statistics = await _cluster.Grains.GetGrain<IManagementGrain>(0).GetSimpleGrainStatistics();
        return statistics.Where(row => row.GrainType.Contains(nameof(TaskGrain), StringComparison.Ordinal))
            .Sum(row => row.ActivationCount);
    }
}
