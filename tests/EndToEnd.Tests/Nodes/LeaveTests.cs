using CliWrap;
using CliWrap.Buffered;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>Nodes that go for good.</summary>
public sealed class LeaveTests
{
    private const string Marked = "4711471";

    [Fact]
    public async Task WhoLeaves_TakesItsTasksAlong_AndCanJoinAsANewNode()
    {
        await using var swarm = new TestSwarm();
        await swarm.StartAsync(managers: 1, workers: 1);
        await swarm.DoAsync(
            "service", "create", "--name", "web", "--image", "x", "--command", "sleep", "--args", Marked, "--replicas", "2", "--constraint", "node.hostname==w1");
        await swarm.UntilAsync("two tasks", async () => (await swarm.RunningAsync("web")).Count == 2);
        var before = (await swarm.RunningAsync("web")).ConvertAll(t => t.Id);
        Assert.Contains("in use by another process", (await LeaveAsync(swarm, "w1")).StandardError, StringComparison.Ordinal);
        Assert.Contains("not a node's state directory", (await LeaveAsync(swarm, "none")).StandardError, StringComparison.Ordinal);
        await StopAsync(swarm, "w1");
        Assert.Equal(2, Processes());

        var left = await LeaveAsync(swarm, "w1");
        Assert.Contains("2 of its tasks were stopped", left.StandardOutput, StringComparison.Ordinal);
        Assert.Contains("If this machine was a clone", left.StandardOutput, StringComparison.Ordinal);
        Assert.Equal(0, Processes());
        Assert.Equal(["lock"], Directory.EnumerateFileSystemEntries(swarm.DirectoryOf("w1")).Select(Path.GetFileName));
        Assert.Contains("not part of a cluster", (await LeaveAsync(swarm, "w1")).StandardError, StringComparison.Ordinal);
        swarm.Restart("w1");
        await swarm.UntilAsync("others on the new w1", async () => (await swarm.RunningAsync("web")).Count(t => !before.Contains(t.Id)) == 2);
        Assert.Equal(3, (await swarm.RunAsync("node", "ls", "--quiet")).Split('\n', StringSplitOptions.RemoveEmptyEntries).Length);

        await StopAsync(swarm, "m1");
        Assert.Contains("demote it first", (await LeaveAsync(swarm, "m1")).StandardError, StringComparison.Ordinal);
        Assert.Equal(0, (await LeaveAsync(swarm, "m1", "--force")).ExitCode);
        Assert.False(Directory.Exists(Path.Combine(swarm.DirectoryOf("m1"), "raft")));
    }

    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task ManagerThatStopsRightAfterItsDemotion_Leaves_ThoughItsCertificateIsOlder()
    {
        await using var swarm = new TestSwarm();
        await swarm.StartAsync(managers: 3, workers: 0);
        await swarm.DoAsync("node", "demote", "m3");
        await StopAsync(swarm, "m3");
        Assert.Equal(0, (await LeaveAsync(swarm, "m3")).ExitCode);
        await StopAsync(swarm, "m2");
        Assert.Contains("demote it first", (await LeaveAsync(swarm, "m2")).StandardError, StringComparison.Ordinal);
    }

    private static async Task StopAsync(TestSwarm swarm, string name)
    {
        swarm[name].Signal(15);
        await swarm.UntilAsync($"{name} stopped", () => Task.FromResult(swarm[name].HasExited));
        Assert.Equal(0, swarm[name].ExitCode);
    }

    private static async Task<BufferedCommandResult> LeaveAsync(TestSwarm swarm, string name, params string[] more) => await Cli.Wrap(BuiltPrograms.Swarmd)
        .WithArguments(["leave", "-d", swarm.DirectoryOf(name), "--executor", "process", .. more])
        .WithValidation(CommandResultValidation.None)
        .ExecuteBufferedAsync(TestContext.Current.CancellationToken);

    private static int Processes() => Directory.EnumerateDirectories("/proc")
        .Select(d => Path.Combine(d, "cmdline"))
        .Count(f => File.Exists(f) && ReadOrNothing(f).Split('\0') is ["sleep", Marked, ..]);

    private static string ReadOrNothing(string file)
    {
        try
        {
            return File.ReadAllText(file);
        }
        catch (IOException)
        {
            return "";
        }
    }
}
