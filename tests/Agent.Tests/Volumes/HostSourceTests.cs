using Microsoft.Extensions.Time.Testing;
using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Tests.Unit.Agent.LocalVolumes;

/// <summary>Real directories under a mount table that the test writes. The data was on "/mnt/my disk".</summary>
public sealed class HostSourceTests : IDisposable
{
    private const string Disk = "/mnt/my disk";
    private const string Mounted = @"30 1 8:17 / /mnt/my\040disk rw - ext4 /dev/sdb1 rw";
    private const string Renumbered = @"41 1 259:3 / /mnt/my\040disk rw - xfs /dev/nvme1n1 rw";
    private const string Automount = @"30 1 0:44 / /mnt/my\040disk rw - autofs systemd-1 rw";
    private const string Neighbour = "30 1 8:17 / /mnt/my rw - ext4 /dev/sdb1 rw";
    private const string Below = @"30 1 8:33 / /mnt/my\040disk/db rw - ext4 /dev/sdc1 rw";

    private readonly string _root = Directory.CreateTempSubdirectory("host").FullName;

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Theory]
    [InlineData(Disk, "", Neighbour, true)]
    [InlineData(Disk, "db/wal/", Neighbour, true)]
    [InlineData(Disk, "", Automount, true)]
    [InlineData($"{Disk}/db/", "", Neighbour, true)]
    [InlineData($"{Disk}/db", "other", Neighbour, true)]
    [InlineData("/srv/absolute", "", Neighbour, true)]
    [InlineData("/srv/relative/db", "", Neighbour, true)]
    [InlineData($"{Disk}/db", "db/wal/.hidden", Neighbour, false)]
    [InlineData($"{Disk}/db", "db", Neighbour, false)]
    [InlineData($"{Disk}/db", "", Mounted, false)]
    [InlineData($"{Disk}/db", "db/", Renumbered, false)]
    [InlineData($"{Disk}/db", "db/", Below, false)]
    [InlineData("/srv/elsewhere", "", Neighbour, false)]
    [InlineData("/srv/loop", "", Neighbour, false)]
    public void Source_IsUnmounted_OnlyWithoutItsMountPointAndWithoutFiles(
        string path, string entry, string mount, bool isUnmounted)
    {
        File.WriteAllLines($"{_root}/mountinfo", ["1 0 8:1 / / rw - ext4 /dev/sda1 rw", mount]);
        Directory.CreateDirectory($"{_root}/srv");
        File.CreateSymbolicLink($"{_root}/srv/absolute", $"{Disk}/db");
        File.CreateSymbolicLink($"{_root}/srv/relative", $"..{Disk}");
        File.CreateSymbolicLink($"{_root}/srv/elsewhere", "/opt/db");
        File.CreateSymbolicLink($"{_root}/srv/loop", "loop");
        Directory.CreateDirectory(Path.GetDirectoryName($"{_root}{Disk}/{entry}")!);
        if (Path.GetFileName(entry).Length > 0)
        {
            File.WriteAllText($"{_root}{Disk}/{entry}", "");
        }

        var source = new HostSources(_root, $"{_root}/mountinfo", TimeProvider.System).Observe(path);

        Assert.Equal(isUnmounted, VolumeSources.IsUnmounted(source, Disk));
    }

    [Theory]
    [InlineData("orders.db")]
    [InlineData("uploads/photo.png")]
    public void Directory_ThatHasJustLostItsData_IsNotYetTakenForABuild(string data)
    {
        File.WriteAllLines($"{_root}/mountinfo", ["1 0 8:1 / / rw - ext4 /dev/sda1 rw"]);
        Directory.CreateDirectory($"{_root}/site/uploads");
        File.WriteAllText($"{_root}/site/access.log", "");
        File.WriteAllText($"{_root}/site/{data}", "");
        Directory.SetLastWriteTimeUtc($"{_root}/site", DateTime.UnixEpoch);
        Directory.SetLastWriteTimeUtc($"{_root}/site/uploads", DateTime.UnixEpoch);

        File.Delete($"{_root}/site/{data}");
        var time = new FakeTimeProvider(Directory.GetLastWriteTimeUtc(Path.GetDirectoryName($"{_root}/site/{data}")!));
        var host = new HostSources(_root, $"{_root}/mountinfo", time);

        Assert.Equal(DataMounts.UnsettledFiles, host.Observe("/site")!.LastChange);
        time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(DataMounts.OnlyBuiltFiles, host.Observe("/site")!.LastChange);
    }
}
