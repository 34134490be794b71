using SwarmOrleans.Contracts;
using SwarmOrleans.Restic;

namespace SwarmOrleans.Tests.Unit.Restic;

public sealed class HourlyRetentionTests : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory();

    public void Dispose() => _directory.Delete(recursive: true);

    // Snapshots of WAL are complete at once, which saves a run of restic for each.
    [Fact]
    public async Task RealRestic_KeepsTheLastOfEachHour_AndTheTagsOfWal()
    {
        var stop = TestContext.Current.CancellationToken;
        var problem = await ResticRepositories.FindProblemAsync(stop);
        Assert.SkipWhen(problem.Length > 0, $"it needs restic: {problem}");
        var access = new TargetAccess { Url = _directory.CreateSubdirectory("target").FullName };
        var data = _directory.CreateSubdirectory("data").FullName;
        await File.WriteAllTextAsync(Path.Combine(data, "file"), "content", stop);
        var repository = new ResticRepositories(TimeProvider.System).Open(access, "volumes/db", "password");
        var span = new WalSpan { ChainId = "c", End = 9, Until = new(), Server = new() { SegmentBytes = 1 << 24 } };
        await repository.CreateAsync(stop);
        foreach (var minute in (int[])[50, 55, 60])
        {
            var snapshot = new BackupSnapshot { Owner = "db.1", Mode = BackupMode.Wal, Wal = span };
            snapshot.Time = new() { Seconds = 1_699_999_200 + (60 * minute) };
            await repository.UploadAsync(data, snapshot, isLive: false, [], stop);
        }

        var all = (await repository.ListAsync(stop)).Complete;
        var expired = await repository.FindExpiredAsync(all[2], new() { KeepLast = 1, KeepHourly = 2 }, stop);

        Assert.Equal(all[0].Id, Assert.Single(expired));
        Assert.Equal(span, all[2].Wal);
    }
}
