using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>A machine loses its power during an upload, and restic's lock stays on the target.</summary>
[Trait(Tier.Trait, Tier.Extended)]
public sealed class AbandonedLockTests : ContinuousLabTest
{
    [Fact]
    public async Task LostServersLock_HoldsUpNoBackupOfItsSuccessor()
    {
        await OpenAsync(new LabOptions { Managers = 3 });
        await UntilStreamingAsync();
        await WriteAsync(3);
        await UntilReceivedAsync();
        var lost = Server;
        var locks = $"{Target}/wal/volumes/{Volume}/locks";
        var restic = $"restic --password-file {PasswordFile} --repo {Target}/wal/volumes/{Volume}";

        // Unlike a base backup, this upload is sure to last until the power cut.
        await lost.StartAsync("upload", "bash", "-c", $"sleep 600 | {restic} backup --stdin");
        await Client.UntilPrintsAsync(
            $"{restic} list locks --no-lock -q | xargs -rn 1 {restic} --no-lock cat lock", $"hostname.*{lost}");
        await LoseAsync(lost);
        Assert.NotEmpty(Directory.GetFiles(locks));

        await CtlAsync($"backup restore --lost-node {lost} <<< y");
        await AssertRowsAsync(3);
        await RunAsync(Swarm.Contact, $"timeout 240 swarmctl backup run {Volume}");

        Assert.Empty((await BasesAsync()).Status.Error);
    }
}
