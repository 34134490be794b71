using Microsoft.Extensions.Time.Testing;
using SwarmOrleans.Contracts;
using SwarmOrleans.Restic;

namespace SwarmOrleans.Tests.Unit.Restic;

public sealed class LastingCacheTests : IDisposable
{
    private readonly DirectoryInfo _root = Directory.CreateTempSubdirectory();
    private readonly FakeTimeProvider _time = new(TimeProvider.System.GetUtcNow());

    private LastingCache Cache => new(_root.FullName, "leader /target/db", _time);

    public void Dispose() => _root.Delete(recursive: true);

    [Fact]
    public void Cache_ServesOneRunAtATime_AndGoesAfterAnUnusedDay()
    {
        using (var used = Cache.TryUse())
        {
            Assert.Null(Cache.TryUse());
            CleanUpAfter(TimeSpan.FromDays(2));
        }

        Cache.TryUse()!.Dispose();
        CleanUpAfter(TimeSpan.FromHours(23));
        Assert.True(Cache.Exists);

        CleanUpAfter(TimeSpan.FromHours(2));
        Assert.False(Cache.Exists);
    }

    [Fact]
    public void CacheInUse_LosesItsOldFiles_AndGoesIfItIsTooLarge()
    {
        var old = AddFile('a', bytes: 1);
        _time.Advance(TimeSpan.FromDays(8));
        Cache.TryUse()!.Dispose();
        CleanUpAfter(TimeSpan.Zero);
        Assert.Equal((true, false), (Cache.Exists, File.Exists(old)));

        AddFile('b', LastingCache.MaxBytes + 1);
        Cache.TryUse()!.Dispose();
        CleanUpAfter(TimeSpan.Zero);
        Assert.False(Cache.Exists);
    }

    [Fact]
    public async Task RealRestic_SurvivesACorruptCache_AndACheckSeesWhatTheCacheHides()
    {
        var stop = TestContext.Current.CancellationToken;
        var problem = await ResticRepositories.FindProblemAsync(stop);
        Assert.SkipWhen(problem.Length > 0, $"it needs restic: {problem}");
        var restic = new ResticRepositories(TimeProvider.System) { CacheRoot = $"{_root.FullName}/cache" };
        var repository = restic.Open(new TargetAccess { Url = $"{_root.FullName}/target" }, "db", "password");
        var cached = repository.WithCache("leader");
        var data = _root.CreateSubdirectory("data").FullName;
        await repository.CreateAsync(stop);
        var upload = await cached.UploadAsync(data, new() { Owner = "db.1" }, isLive: false, [], stop);
        Assert.False(upload.SnapshotFile.IsEmpty);

        Corrupt("cache");
        Assert.Single((await cached.ListAsync(stop)).Ids);

        Corrupt("target");
        Assert.Single((await cached.ListAsync(stop)).Ids);
        Assert.NotEmpty((await repository.CheckAsync(DataSubset.None, stop)).Damage);

        void Corrupt(string folder)
        {
            var file = _root.GetFiles($"{folder}/{upload.SnapshotId}*", SearchOption.AllDirectories).Single();
            file.Delete();
            File.WriteAllBytes(file.FullName, new byte[upload.SnapshotFile.Length]);
        }
    }

    private string AddFile(char digit, long bytes)
    {
        using var used = Cache.TryUse()!;
        using var file = File.Create(Path.Combine(used.FullName, new string(digit, 64)));
        file.SetLength(bytes);
        return file.Name;
    }

    private void CleanUpAfter(TimeSpan time)
    {
        _time.Advance(time);
        LastingCache.CleanUp(_root.FullName, _time.GetUtcNow());
    }
}
