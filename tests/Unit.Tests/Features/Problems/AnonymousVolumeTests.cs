using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Tests.Unit.Releases;

namespace SwarmOrleans.Tests.Unit.Remedies;

/// <summary>The backups of a slot's earlier volumes (BAK-80).</summary>
public sealed class AnonymousVolumeTests : MonitoredTest
{
    private readonly List<RestoreWarning> _warnings = [];

    [Fact]
    public async Task EarlierVolumes_AreThoseOfTheSameServiceSlotAndPath()
    {
        var row = await DeployAsync("/a/b");
        string[] expected = [Record("shop_web.1", "/a/b", 0), Record("shop_web.1", "/a/b", 7)];
        Record("shop_web.1", "/a-b", 0);
        Record("shop_web.2", "/a/b", 0);
        Record("bank_web.1", "/a/b", 0);
        Create(new BackupRecord { Id = "volumes/named/shop_web.1", LastGood = new() });

        Assert.Equivalent(expected, EarlierVolumes.Of(View, row), strict: true);
        Assert.Equal(5, EarlierVolumes.Remembered(View, new HashSet<string>()).Count());
    }

    [Fact]
    public void RecordOfABoundFile_OutlivesItsProject_IfItHasABackup()
    {
        var id = $"{BackupNames.RepositoryOf("/srv/shop/pg.conf")}/shop_db.1";
        Create(new BackupRecord { Id = id, LastGood = new() });
        Create(new BackupRecord { Id = $"{BackupNames.RepositoryOf("/srv/shop/new.conf")}/shop_db.1" });

        Assert.Equal([id], EarlierVolumes.Remembered(View, new HashSet<string>()));
    }

    // The own backup is from second 30, the earlier ones from 10 and 20.
    [Theory]
    [InlineData("/www", 15, "", "first", "gets a backup of the earlier")]
    [InlineData("/www", 35, "second", "second", "gets a backup of the earlier")]
    [InlineData("/www", 35, "", "own", "second .* of second, first .* of first")]
    [InlineData("/www", 35, "own", "own", "^$")]
    [InlineData("/www", 5, "", "own", "^$")]
    [InlineData("/tmp", 15, "", "own", "^$")]
    public async Task Restore_TakesOrNamesEarlierBackups(string path, int before, string id, string taken, string text)
    {
        var row = await DeployAsync(path);

        Assert.Equal(taken, Choose(row, before, id).Choice.Volume);
        Assert.Matches(text, string.Concat(_warnings));
    }

    [Fact]
    public async Task Restore_WithSeveralEarlierVolumes_LetsTheUserChoose()
    {
        var row = await DeployAsync("/www");

        Assert.Matches("of second, .* of first", Assert.Throws<UseCaseException>(() => Choose(row, 25, "")).Message);
    }

    private static ServiceSpec Blog(params string[] paths)
    {
        var spec = ReleaseWorld.Routed("good:1");
        spec.Annotations.Labels["swarmorleans.volume-affinity"] = "require";
        spec.Task.Container.Mounts.AddRange(
            paths.Select(path => new Mount { Type = Mount.Types.Type.Volume, Target = path }));
        return spec;
    }

    private RestoreCandidates Choose(VolumeRestore row, int before, string id)
    {
        var wanted = new StartRestoreRequest { Before = new Timestamp { Seconds = before }, Snapshots = { id } };
        return EarlierVolumes.Choose(View, Of("own", 30), [Of("second", 20), Of("first", 10)], wanted, _warnings);

        RestoreCandidates Of(string name, int second) => new(
            row,
            new SnapshotChoice(name, ["shop_web.1"], ""),
            [new() { Id = name, Owner = "shop_web.1", Lineage = name, Time = new() { Seconds = second } }]);
    }

    private async Task<VolumeRestore> DeployAsync(string path)
    {
        await Swarm.DeployAsync(Blog(path));
        var claim = Assert.Single(View.All<VolumeClaim>());
        return RestoreRows.Prepare(View, new() { Id = "r", Volume = claim.Volume, ClaimIds = { claim.Id } }, "o", []);
    }

    private string Record(string slot, string path, ulong renewals)
    {
        var name = AnonymousVolumes.SourceOf(path, renewals)
            .Replace("{{.Service.Name}}.{{.Task.Slot}}", slot, StringComparison.Ordinal)
            .Replace("{{.Service.ID}}", "removed", StringComparison.Ordinal);
        Create(new BackupRecord { Id = $"volumes/{name}/{slot}", LastGood = new() });
        return name;
    }
}
