using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>Files of a target are lost or overwritten.</summary>
public sealed class BackupDamageTests : BackupLabTest
{
    private const string Volume = "uploads";

    private Host Node => Hosts[0];

    private string Repository => $"{Target}/volumes/{Volume}";

    private string PhotoPack => $"$(find {Repository}/data -type f -size +300k)";

    [Fact]
    public async Task LostPack_IsUploadedAgainByTheNextBackup()
    {
        var first = await StartWithBackupAsync("stop");
        await Node.ShellAsync($"rm {PhotoPack}");

        await BackUpAsync();

        await CtlAsync($"backup verify {Volume}");
        await AssertHasPhotoAsync(first);
        var status = (await BackupOfAsync(Volume)).Status;
        Assert.Empty(status.Health.DamagedIds);
        Assert.NotNull(status.LastGood.Staging);
        await Swarm.UntilRunningAsync("web");
    }

    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task OverwrittenPack_Heals_AndASnapshotThatSharesItStaysUsable()
    {
        var first = await StartWithBackupAsync("live");
        await Node.ShellAsync($"rm {DataOf(Volume)}/photo");
        var intact = await BackUpAsync();
        await Node.ShellAsync($"rm {DataOf(Volume)}/note; cp photo {DataOf(Volume)}");
        await BackUpAsync();
        await Node.ShellAsync($"printf XXXX | dd of={PhotoPack} bs=1 seek=200000 conv=notrunc");

        Assert.Contains("repaired", await CtlAsync($"backup check {Volume}"));

        await CtlAsync($"backup verify {Volume}");
        Assert.Equal("note\n", await Node.ShellAsync($"cat {await RestoreAsync(Volume, intact)}/note"));
        await AssertHasPhotoAsync(first);
        await RunAsync(Client, $"{Restic(Volume)} check --read-data");
    }

    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task LostIndex_UnreadableSnapshot_AndLostData_DoNotEndTheBackups()
    {
        var first = await StartWithBackupAsync("live");
        await Node.ShellAsync($"rm {Repository}/index/* {DataOf(Volume)}/photo");
        var second = await BackUpAsync();
        await AssertHasPhotoAsync(first);

        await Node.ShellAsync($": > {Repository}/snapshots/{second}");
        await BackUpAsync();
        Assert.Contains($"unreadable backups: {second[..8]}", await CtlAsync($"backup ls {Volume}"));
        await CtlAsync($"backup verify {Volume}");
        await Node.UntilPrintsAsync("swarmctl status", $"volumes/{Volume}/snapshots/{second}");

        await Node.ShellAsync($"rm {Repository}/snapshots/{second} {PhotoPack}");
        await BackUpAsync();
        await CtlAsync($"backup verify {Volume}");
        Assert.Equal(first, Assert.Single((await BackupOfAsync(Volume)).Status.Health.DamagedIds));
        Assert.Contains("no damage", await CtlAsync($"backup check {Volume} --remove-damaged"));
        Assert.Equal(2, (await SnapshotsAsync(Volume)).Count);
    }

    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task ReadersLock_DelaysOnlyTheCompletion()
    {
        var first = await StartWithBackupAsync("pause");
        var reader = await Client.StartAsync(
            "reader",
            "bash",
            "-c",
            $"restic --password-file {PasswordFile} --repo {Repository} dump {first} /_data/photo "
            + "| { until [ -e released ]; do sleep 0.2; done; cat > /dev/null; }");
        await Wait.UntilAsync("it is locked", () => Directory.GetFiles($"{Repository}/locks").Length > 0);

        var backup = BackUpAsync();
        var attempts = new HashSet<string>();
        await Wait.UntilAsync("the tag is retried for longer than other commands", CountAsync, seconds: 300);
        await Client.WriteAsync("released", "");

        Assert.NotEqual(first, await backup);
        Assert.Equal(0, await reader.WaitForExitAsync());

        async Task<bool> CountAsync()
        {
            attempts.UnionWith((await Node.TryAsync("pgrep", "-f", "^[^ ]*restic tag")).StandardOutput.Lines());
            return attempts.Count > 5 || backup.IsCompleted;
        }
    }

    // The photo and the note share a pack.
    private async Task<string> StartWithBackupAsync(string mode)
    {
        await StartAsync(new LabOptions { Hosts = 1 }, "restic");
        await RunAsync(Node, "restic version");
        await CtlAsync(
            $"service create --name web --image tiny --mount type=volume,src={Volume},dst=/data "
            + $"--label swarmorleans.backup={mode} --pull-policy never --detach=false");
        await Node.ShellAsync($"head -c 400000 /dev/urandom > photo; echo note > note; cp photo note {DataOf(Volume)}");

        // Without these bytes, a backup that lacks the photo would be doubtful.
        await Node.ShellAsync($"head -c 50000 /dev/zero > {DataOf(Volume)}/zeros");
        Target = Directory.CreateDirectory(Path.Combine(Lab.Directory, "target")).FullName;
        await EnableAsync();
        return (await LastGoodAsync(Volume)).Snapshot.Id;
    }

    private async Task<string> BackUpAsync()
    {
        await CtlAsync($"backup run {Volume}");
        return (await LastGoodAsync(Volume)).Snapshot.Id;
    }

    private async Task AssertHasPhotoAsync(string snapshot) =>
        await RunAsync(Node, $"cmp photo {await RestoreAsync(Volume, snapshot)}/photo");
}
