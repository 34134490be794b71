using CliWrap;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

public sealed class FullDiskTests
{
    private const int Block = 1 << 16;

    [Fact]
    public async Task ManagerStartsOnAFullDisk_CommitsRemovals_AndGoesOn()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "only root mounts a file system");
        await using var swarm = new TestSwarm();
        var disk = Directory.CreateDirectory(swarm.DirectoryOf("m1")).FullName;
        await Cli.Wrap("mount").WithArguments(["-t", "tmpfs", "-o", "size=100m", "none", disk]).ExecuteAsync(TestContext.Current.CancellationToken);
        try
        {
            await swarm.StartFirstAsync("m1");
            await swarm.DoAsync("service", "create", "--name", "before", "--image", "x", "--replicas", "0");
            await swarm.KillAsync("m1");
            TrimSegments(disk);
            var ballast = Path.Combine(disk, "ballast");
            Fill(ballast);
            Assert.Equal(0, new DriveInfo(disk).AvailableFreeSpace);
            swarm.Restart("m1");
            await swarm.UntilAsync("it answers", async () => (await swarm.RunAsync("service", "ls")).Contains("before", StringComparison.Ordinal));
            await swarm.DoAsync("service", "rm", "before");
            var refusal = await swarm.TryAsync(
                "service", "create", "--name", "more", "--image", "x", "--replicas", "0");
            Assert.Contains("the disk of this manager is full", refusal.StandardError, StringComparison.Ordinal);
            File.Delete(ballast);
            await swarm.UntilAsync("it writes", async () => (await swarm.TryAsync("service", "create", "--name", "after", "--image", "x", "--replicas", "0")).ExitCode == 0);
            Assert.False(swarm["m1"].HasExited);
        }
        finally
        {
            await swarm.KillAsync("m1");
            await Cli.Wrap("umount").WithArguments([disk]).ExecuteAsync(CancellationToken.None);
        }
    }

    // A start frees the unused part of the journal, and whatever has filled the disk may take that room first.
    private static void TrimSegments(string disk)
    {
        const int Padding = 64;
        foreach (var segment in Directory.GetFiles(disk, "*.journal", SearchOption.AllDirectories))
        {
            var used = File.ReadAllBytes(segment).AsSpan().TrimEnd((byte)0).Length;
            using var file = File.OpenWrite(segment);
            file.SetLength(used + Padding);
        }
    }

    private static void Fill(string file)
    {
        using var stream = new FileStream(file, FileMode.CreateNew, FileAccess.Write, FileShare.None, bufferSize: 0);
        try
        {
            for (var block = new byte[Block]; ;)
            {
                stream.Write(block);
            }
        }
        catch (IOException)
        {
            // Full.
        }
    }
}
