using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>A machine loses its power while restic runs, and its lock stays on the target.</summary>
[Trait(Tier.Trait, Tier.Extended)]
public sealed class AbandonedLockTests : ContinuousLabTest
{
    private string Locks => $"{Target}/wal/volumes/{Volume}/locks";

    [Fact]
    public async Task LostServersLock_HoldsUpNoBackupOfItsSuccessor()
    {
        await OpenAsync(new LabOptions { Managers = 3 });
        await UntilStreamingAsync();
        await WriteAsync(3);
        await UntilReceivedAsync();
        var lost = Server;

        // Unlike a base backup, this upload is sure to last until the power cut.
        await LockAsync(lost, "backup --stdin");
        await LoseAsync(lost);

        await CtlAsync($"backup restore --lost-node {lost} <<< y");
        await AssertRowsAsync(3);
        await RunAsync(Swarm.Contact, $"timeout 240 swarmctl backup run {Volume}");

        Assert.Empty((await BasesAsync()).Status.Error);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task ExclusiveLock_OfAMachineThatDies_HoldsUpNoBackup(bool returns)
    {
        await OpenAsync(new LabOptions { Managers = 3 });
        await UntilStreamingAsync();
        await UntilIdleAsync();
        var lost = Hosts[0];

        // It takes the lock that a check does, and waits for the new password.
        await LockAsync(lost, "key passwd");
        var left = Directory.GetFiles(Locks);
        await lost.PowerOffAsync();
        Swarm.Contact = Server;
        if (returns)
        {
            await lost.PowerOnAsync();
        }

        await Wait.UntilAsync("the lock is removed", () => !left.Any(File.Exists), seconds: 120);
        await UntilStreamingAsync();
        await RunAsync(Swarm.Contact, $"timeout 240 swarmctl backup run {Volume}");

        Assert.Contains(Hosts, host => host.Swarmd.Process.Log.Contains($"removed the locks of lost node {lost}"));
        await CtlAsync($"backup check {Volume}");
    }

    // Runs a command of restic that holds its lock while it waits for input.
    private async Task LockAsync(Host host, string command)
    {
        var restic = $"restic --password-file {PasswordFile} --repo {Target}/wal/volumes/{Volume}";
        await host.StartAsync("holder", "bash", "-c", $"until {restic} {command} < <(sleep 600); do sleep 1; done");
        await Client.UntilPrintsAsync(
            $"{restic} list locks --no-lock -q | xargs -rn 1 {restic} --no-lock cat lock", $"hostname.*{host}");
    }
}
