using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Restic;
using SwarmOrleans.Silo.OffsiteBackups;
using SwarmOrleans.Store;

namespace SwarmOrleans.Tests.Unit.Remedies;

/// <summary>The leader's backups, checks and rounds of uploads, with the real restic and an S3 mock.</summary>
public sealed class BucketTests : BackupWorldTest, IAsyncLifetime
{
    private const string WalRepository = "wal/volumes/db";
    private const int RoundsInADay = 288;

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory();
    private readonly S3Mock _bucket = new();
    private readonly BucketAgents _agents;
    private readonly TargetRepositories _repositories;
    private readonly RepositoryChecker _checker;
    private readonly BackupRunner _runner;
    private readonly WalArchive _archive;

    public BucketTests()
    {
        var time = Swarm.Time;
        var writes = new BackupWrites(Store);
        var restic = new ResticRepositories(TimeProvider.System) { CacheRoot = $"{_directory.FullName}/leader" };
        _agents = new BucketAgents(_directory.CreateSubdirectory("agent"), time);
        _repositories = new TargetRepositories(restic, Store);
        var guard = new SeriesGuard(Store, _repositories, writes);
        _checker = new RepositoryChecker(Store, _repositories, guard, writes, time);
        _runner = new BackupRunner(Store, _repositories, _agents, null!, null!, _checker, guard, time);
        _archive = new WalArchive(Store, _repositories, guard, _agents, time);
    }

    private static bool IsFullDepth => Environment.GetEnvironmentVariable("FULL_DEPTH") == "1";

    private BackupTarget Target => BackupWrites.TargetIn(View);

    private WalStream Stream => View.All<WalStream>().Single();

    public async ValueTask InitializeAsync() => await _bucket.StartAsync();

    public async ValueTask DisposeAsync()
    {
        await _bucket.DisposeAsync();
        _directory.Delete(recursive: true);
    }

    // Whole days take over a thousand runs of restic, and are counted only with FULL_DEPTH.
    [Fact]
    public async Task RoundsOfUploads_MakeAtMost2000ReadsADay_AndStillNoticeARollback()
    {
        await CreateAsync("db", "=postgres");
        AddNode("b");
        await EnableAsync("/target --continuous");
        await PassAsync(70);
        await MoveToBucketAsync();
        _agents.Reset(Stream.OpenChain()!.Id, end: 0);
        _agents.Write(1000);
        Assert.Empty(await BackUpAsync(WalRepository));
        await RoundAsync();
        _bucket.TakeCounts();

        await RoundAsync();

        Assert.Equal(6, _bucket.Reads);
        Assert.Equal(_agents.Span.Until, Stream.Ranges[^1].End);
        if (IsFullDepth)
        {
            await CountADayAsync();
        }

        // The spool goes back, while the leader's state and both caches stay.
        var chainId = _agents.Span.ChainId;
        _agents.Reset(chainId, end: 1000);
        await RoundAsync(bytes: 1);
        Assert.DoesNotContain(Stream.Chains, chain => chain.Id == chainId);
    }

    [Fact]
    public async Task DownloadLimit_IsAnUnreachableTarget_AndBackupsGoOnOnceItIsLifted()
    {
        const string Name = "volumes/files";
        await CreateAsync("files", "=live");
        await EnableAsync();
        await MoveToBucketAsync();
        _agents.Write(2 << 20);
        Assert.Empty(await BackUpAsync(Name));
        var first = RecordOf("files").LastGood.Snapshot.Id;

        _bucket.AllowedBytes = 1 << 20;
        Assert.Contains("has reached its download limit", await _checker.RunAsync(Target, Name, Stop));
        Assert.True(RecordOf("files").Health.IsOverLimit);
        Assert.Contains("has reached its download limit", await BackUpAsync(Name));

        _bucket.AllowedBytes = 1 << 20;
        var error = await Assert.ThrowsAsync<ResticException>(
            () => _repositories.Open(Target, Name).RestoreAsync(first, $"{_directory.FullName}/restored", Stop));
        Assert.Equal((ResticError.Unreachable, false), (error.Error, error.IsAboutRepository));
        Assert.True(RecordOf("files").Health is { IsSuspect: false, Damage: "", DamagedIds.Count: 0 });

        _bucket.AllowedBytes = long.MaxValue;
        Assert.Empty(await BackUpAsync(Name));
        Assert.NotEqual(first, RecordOf("files").LastGood.Snapshot.Id);
        Assert.Empty(await _checker.RunAsync(Target, Name, Stop));
        Assert.True(RecordOf("files").Health is { IsOverLimit: false, Damage: "" });
    }

    private static void Report(string text) => TestContext.Current.TestOutputHelper?.WriteLine(text);

    // The fake target has served to get the rows. From here on no loop runs, and the test calls their jobs.
    private async Task MoveToBucketAsync()
    {
        var problem = await ResticRepositories.FindProblemAsync(Stop);
        Assert.SkipWhen(problem.Length > 0, $"it needs restic: {problem}");
        Change<BackupTarget>(BackupTarget.RowId, target => target.Access = _bucket.Access);
        foreach (var stored in View.All<BackupRecord>())
        {
            Change<BackupRecord>(stored.Id, record => record.LastGood = null);
        }

        await _repositories.AdoptAsync(Target, "", Stop);
    }

    // Returns the error or the warning.
    private async Task<string> BackUpAsync(string repository)
    {
        Swarm.Time.Advance(TimeSpan.FromSeconds(1));
        var unit = BaseBackups.WithAllUnits(View).Single(unit => unit.Repository == repository);
        var outcome = (await _runner.RunAsync(Target, [unit], Now, Stop)).Single();
        Commit(new StoreTransaction().Update(outcome.ApplyTo(View.Find<BackupRecord>(unit.Id)!, Now)));
        return outcome.Message;
    }

    private async Task RoundAsync(int bytes = 100_000)
    {
        while (!WalUploads.IsDue(View, Stream, Now))
        {
            Swarm.Time.Advance(TimeSpan.FromSeconds(1));
        }

        _agents.Write(bytes);
        var rows = new RowWrites(Store, Swarm.Time, Store.Leadership.Term);
        await _archive.RunAsync(new WalRow(Store, rows, Stream.Id), Stop);
        Assert.Empty(Stream.ArchiveError);
    }

    // The first day begins with empty caches and a small repository, so it is the second that counts.
    private async Task CountADayAsync()
    {
        for (var day = 1; day <= 2; day++)
        {
            Report($"day {day}");
            var end = Now.AddDays(1);
            var reads = await RoundsUntilAsync(Now.AddHours(21));
            Assert.Empty(await BackUpAsync(WalRepository));
            Report($"base backup: {_bucket.TakeCounts()}");
            reads += await RoundsUntilAsync(end);
            Assert.Empty(await _checker.RunAsync(Target, WalRepository, Stop));
            Report($"check and prune: {_bucket.TakeCounts()}");
            Report($"all rounds: {reads} reads");
            Assert.InRange(reads, RoundsInADay, 2000);
            Assert.Empty(BackupHealth.Of(View, WalRepository).Damage);
        }
    }

    private async Task<int> RoundsUntilAsync(DateTimeOffset end)
    {
        _bucket.TakeCounts();
        var rounds = 0;
        for (; Now < end; rounds++)
        {
            await RoundAsync();
            Assert.Equal(_agents.Span.Until, Stream.Ranges[^1].End);
        }

        var reads = _bucket.Reads;
        Report($"{rounds} rounds: {_bucket.TakeCounts()}");
        return reads;
    }
}
