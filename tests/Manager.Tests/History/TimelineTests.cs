using Google.Protobuf.WellKnownTypes;
using Microsoft.Extensions.Logging.Abstractions;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.History;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Silo.History;
using SwarmOrleans.Store;
using SwarmOrleans.Tests.Unit.Control;
using Kind = SwarmOrleans.Contracts.TimelineEvent.Types.Kind;

namespace SwarmOrleans.Tests.Unit.History;

public sealed class TimelineTests : IAsyncDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("timeline").FullName;
    private readonly ControlWorld _world = new();
    private HistoryWorld _own;

    public TimelineTests() => _own = new HistoryWorld(_world.Store, _world.Time, _root);

    private Timestamp Now => _world.Time.GetUtcNow().ToTimestamp();

    public async ValueTask DisposeAsync()
    {
        await _own.DisposeAsync();
        await _world.DisposeAsync();
        Directory.Delete(_root, recursive: true);
    }

    [Fact]
    public async Task Exits_AreCountedOnce_ByAllManagers_AndAfterAReplay()
    {
        var version = await CreateTaskAsync();
        await using var other = new HistoryWorld(_world.Store, _world.Time);
        await ExitAsync(139);
        for (var i = 0; i < 30; i++)
        {
            await ExitAsync(137, ContainerExit.Types.Cause.OutOfMemory);
            await (i % 7 == 0 ? _own : other).RecordAsync(version);
            await _own.Timeline.MergeAsync("other", await other.Timeline.ReadAfterAsync(new()));
            await other.Timeline.MergeAsync("own", await _own.Timeline.ReadAfterAsync(new()));
        }

        await RestartAsync();
        await _own.RecordAsync(version);
        string[] expected =
            ["1 a task exited on n1: exit status 139", "30 a task exited on n1: exit status 137, out of memory"];
        Assert.Equal(expected, await _own.ListAsync());
        Assert.Equal(expected, await other.ListAsync(new EventQuery { Service = "web" }));
    }

    [Fact]
    public async Task ExitThatWasAppliedBeforeTheStart_IsRecorded_Once()
    {
        var version = await CreateTaskAsync();
        await ExitAsync(11);
        await _own.RecordAsync(version);
        await new ChangeRecorder(_own.History, _world.Store).BeginAsync(_world.Store.Current);
        await ExitAsync(12);

        for (var start = 0; start < 2; start++)
        {
            await RestartAsync();
            await new ChangeRecorder(_own.History, _world.Store).BeginAsync(_world.Store.Current);
        }

        Assert.Equal(
            ["1 a task exited on n1: exit status 11", "1 a task exited on n1: exit status 12"], await _own.ListAsync());
    }

    [Fact]
    public async Task ExitsWithoutAManager_AreCounted_WithoutAGuessAtTheirStatus()
    {
        var version = await CreateTaskAsync();
        await ExitAsync(3, times: 4);
        await _own.RecordAsync(version);
        var events = await _own.ListAsync();
        Assert.StartsWith("3 a task exited on n1 earlier", events[0], StringComparison.Ordinal);
        Assert.Equal("1 a task exited on n1: exit status 3", events[1]);
    }

    [Fact]
    public async Task BackupsAndRestores_AreEventsOfTheirService()
    {
        var version = await CreateTaskAsync();
        var backup = new BackupRecord { Id = "volumes/data/web.1", Error = "no route", Failures = 1 };
        var restore = new VolumeRestore { Id = "r", Volume = "data", Stage = VolumeRestore.Types.Stage.Done };
        await _world.CreateAsync(backup, restore);
        await _own.RecordAsync(version);
        Assert.Equal(
            ["1 the backup of volumes/data/web.1 failed: no route"], await _own.ListAsync(new() { Service = "web" }));
        Assert.Equal(
            ["1 the restore of data started", "1 the restore of data succeeded"],
            await _own.ListAsync(new() { Kinds = { Kind.Restore } }));
    }

    [Fact]
    public async Task Problem_StartsAndEndsOnce_AcrossARestart()
    {
        var list = new ProblemList(_world.Time);
        var events = new ProblemEvents(_world.Time);
        var symptom = new Symptom("data-limit", Problem.Types.Severity.Warning, new ProblemObject(), "full");
        await PassAsync(symptom);
        await RestartAsync();
        events = new ProblemEvents(_world.Time);
        await PassAsync();
        await PassAsync(symptom);
        Assert.Single(await _own.ListAsync());
        await PassAsync();
        await PassAsync();
        Assert.Equal(["1 data-limit of cluster: full", "1 data-limit of cluster has ended"], await _own.ListAsync());

        async Task PassAsync(params Symptom[] symptoms)
        {
            list.Set("test", symptoms);
            _world.Time.Advance(TimeSpan.FromSeconds(30));
            var open = await _own.Timeline.OpenProblemsAsync();
            _own.Timeline.Record(events.Compare(list.Observe(), open, _world.Store.Current, isLeader: true));
            await _own.Timeline.FlushAsync();
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(4096)]
    public async Task DamagedFile_IsSetAsideAndReported(int offset)
    {
        _own.History.Journal.Note("web", "lost");
        await RestartAsync();
        var path = Path.Combine(_root, "timeline.db");
        var bytes = await File.ReadAllBytesAsync(path, ControlWorld.Stop);
        new Random(1).NextBytes(bytes.AsSpan(offset));
        await File.WriteAllBytesAsync(path, bytes, ControlWorld.Stop);

        Assert.Equal([$"1 timeline.db was damaged, and is set aside as {path}.damaged"], await _own.ListAsync());
        Assert.True(File.Exists($"{path}.damaged"));
    }

    [Fact]
    public async Task SixtyDays_StopGrowingAtTheirAge()
    {
        var sizes = new List<long>();
        for (var day = 0; day < 60; day++)
        {
            for (var minute = 0; minute < 24 * 60; minute++)
            {
                _world.Time.Advance(TimeSpan.FromMinutes(1));
                _own.History.Collector.AddNode("n1", new(0, 1_000_000, 1), diskPermille: 5, []);
                _own.History.Journal.Note("web", "again");
            }

            await _own.Copies.StoreMinutesAsync();
            await _own.Timeline.TrimAsync();
            await _own.History.Minutes.TrimAsync();
            await RestartAsync();
            sizes.Add(new DirectoryInfo(_root).GetFiles().Sum(file => file.Length));
        }

        Assert.InRange(sizes[^1], sizes[32], sizes[32] * 1.05);
        Assert.Equal([$"{(30 * 24 * 60) + 1} again"], await _own.ListAsync());
        var key = new SeriesKey { Kind = SeriesKey.Types.Kind.Node, Id = "n1" };
        var minutes = await _own.Copies.ListMinutesAsync(new MinuteQuery { Key = key, Since = new(), Until = Now });
        Assert.Equal((14 * 24 * 60) + 1, minutes.Points.Sum(point => point.Minutes));
    }

    [Fact]
    public async Task FullTimeline_CutsTheBusiestService_AndSaysSo()
    {
        await using var timeline = new Timeline(null, _world.Store, _world.Time, NullLogger.Instance)
        {
            MaxBytes = 1 << 20,
        };
        for (var i = 0; i < 10_000; i++)
        {
            var service = new Annotations { Name = i == 0 ? "quiet" : "noisy" };
            timeline.Record(TimelineEvents.New(Kind.Exit, Now, $"{i}").Of(service.Name, service));
        }

        await timeline.FlushAsync();
        await timeline.TrimAsync();
        var (list, _) = await timeline.ListAsync(new(new() { Limit = 10_000 }, _world.Store.Current, deployer: null));
        Assert.InRange(list.Events.Count, 1000, 9000);
        Assert.Equal(("0", Kind.History), (list.Events[0].Text, list.Events[^1].Kind));
    }

    [Fact]
    public async Task FullMinutes_KeepFewerHours_AndSaySo()
    {
        var reports = new List<string>();
        await using var store = new MinuteStore(null, _world.Time, reports.Add) { MaxBytes = 64 << 10 };
        for (var minute = 0; minute < 10_000; minute++)
        {
            _world.Time.Advance(TimeSpan.FromMinutes(1));
            _own.History.Collector.AddNode("n1", new(0, 1, 1), diskPermille: 5, []);
        }

        await store.AddAsync(_own.History.Collector.Take());
        await store.TrimAsync();
        Assert.Matches(@"^charts keep only \d\d hours", Assert.Single(reports));
    }

    private async Task RestartAsync()
    {
        await _own.DisposeAsync();
        _own = new HistoryWorld(_world.Store, _world.Time, _root);
    }

    private async Task<ulong> CreateTaskAsync()
    {
        var task = ControlWorld.TaskOf(await _world.CreateServiceAsync(), "t", TaskState.Running, nodeId: "n1");
        task.Status.Container = new ContainerStatus { Pid = 1, Lifecycle = new() { Starts = 1 } };
        return (await _world.CreateAsync(task)).Version;
    }

    private Task ExitAsync(int code, ContainerExit.Types.Cause cause = default, ulong times = 1)
    {
        _world.Time.Advance(TimeSpan.FromMinutes(1));
        var task = _world.Store.Current.Find<SwarmTask>("t")!.Clone();
        var lifecycle = task.Status.Container.Lifecycle;
        lifecycle.Starts += times;
        lifecycle.Failures += times;
        lifecycle.LastExit = new ContainerExit { Code = code, Cause = cause, Time = Now };
        return _world.CommitAsync(new StoreTransaction().Update(task));
    }
}
