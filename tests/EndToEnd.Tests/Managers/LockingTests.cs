using System.Text;
using System.Text.Json;
using CliWrap;
using CliWrap.Buffered;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>What the disks of a locked swarm tell, and to whom.</summary>
public sealed class LockingTests
{
    private const string Hidden = "a-very-hidden-word";
    private const string Locked = "node is locked, and needs a valid unlock key";

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    [Covers("TestAutolockManagers", "TestDecrypt", "TestStorageEncryptedOnDisk")]
    public async Task NothingLiesOpen_AndAManagerNeedsTheKeyToStart()
    {
        await using var swarm = new TestSwarm();
        await swarm.StartAsync(managers: 2, workers: 1);
        Assert.Equal(0, (await swarm.TryWithInputAsync(Hidden, "secret", "create", "key")).ExitCode);
        await swarm.DoAsync(
            "service", "create", "--name", "web", "--image", "x", "--replicas", "3", "--secret", "key", "--command", "/bin/sh", "--args", "-c", "--args",
            "grep -q hidden $SWARM_SECRETS_DIR/key && sleep 1000");
        await swarm.UntilAsync("running", async () => (await swarm.RunningAsync("web")).Count == 3);
        var (worker, manager) = await swarm.TokensAsync();
        var open = new[] { "m1", "m2" }.SelectMany(m => KeysOf(swarm, m)).ToList();
        Assert.Equal(4, open.Count);

        var key = (await swarm.DoAsync("cluster", "update", "default", "--autolock")).Split(' ')[^1].Trim();
        Assert.Matches("^SWMKEY-1-.{43}$", key);
        await swarm.UntilAsync("encrypted anew", () => Task.FromResult(
            new[] { "m1", "m2" }.All(m => swarm[m].Log.Contains("data key rotated", StringComparison.Ordinal))));
        await AssertHiddenAsync(swarm, [Hidden, worker, manager, key, key[9..], "BEGIN PRIVATE KEY", .. open], "m1", "m2");
        await AssertHiddenAsync(swarm, [Hidden, worker, manager, key, key[9..]], "w1");

        await swarm.KillAsync("m2");
        swarm.Restart("m2");
        swarm.Contact = "m2";
        await swarm.UntilAsync("locked", async () => (await swarm.TryAsync("node", "ls")).StandardError.Contains(Locked, StringComparison.Ordinal));
        Assert.Contains(Locked, swarm["m2"].Log, StringComparison.Ordinal);
        swarm.Contact = "m1";
        await swarm.UntilAsync("m1 says why it has no quorum", async () =>
            (await swarm.TryAsync("status")).StandardOutput.Contains("m2 (locked)", StringComparison.Ordinal));
        swarm.Contact = "m2";
        var wrong = await swarm.TryWithInputAsync(key[..20] + (key[20] == 'A' ? 'B' : 'A') + key[21..], "cluster", "unlock");
        Assert.Contains("invalid unlock key", wrong.StandardError, StringComparison.Ordinal);
        Assert.Equal("", (await swarm.TryWithInputAsync(key + "\n", "cluster", "unlock")).StandardError);
        await swarm.UntilAsync("unlocked", async () => (await swarm.TryAsync("secret", "inspect", "key")).ExitCode == 0);
        Assert.Contains("node is not locked", (await swarm.TryWithInputAsync(key, "cluster", "unlock")).StandardError, StringComparison.Ordinal);
        Assert.Contains(key, await swarm.DoAsync("cluster", "unlock-key"), StringComparison.Ordinal);

        await swarm.KillAsync("m2");
        var before = Directory.GetFiles(swarm.DirectoryOf("m2"), "*", SearchOption.AllDirectories).ToDictionary(f => f, File.GetLastWriteTimeUtc);
        Assert.Contains(Locked, (await ToolAsync(swarm, "dump-object", "secret")).StandardError, StringComparison.Ordinal);
        var secret = JsonDocument.Parse((await ToolAsync(swarm, "dump-object", "secret", "--name", "key", "--unlock-key", key)).StandardOutput);
        var data = secret.RootElement.GetProperty("object").GetProperty("spec").GetProperty("data").GetString()!;
        Assert.Equal(Hidden, Encoding.UTF8.GetString(Convert.FromBase64String(data)));
        foreach (var what in new[] { "dump-snapshot", "dump-wal" })
        {
            var dumped = await ToolAsync(swarm, what, "--unlock-key", key, "--redact");
            Assert.Equal((0, ""), (dumped.ExitCode, dumped.StandardError));
            Assert.DoesNotContain(data, dumped.StandardOutput, StringComparison.Ordinal);
        }

        Assert.Equal(before, Directory.GetFiles(swarm.DirectoryOf("m2"), "*", SearchOption.AllDirectories).ToDictionary(f => f, File.GetLastWriteTimeUtc));
    }

    // The private key and the keyring, as they lie in the file before the managers are locked.
    private static IEnumerable<string> KeysOf(TestSwarm swarm, string node)
    {
        var lines = File.ReadAllLines(Path.Combine(swarm.DirectoryOf(node), "certificates", "swarm-node.key"));
        yield return lines.First(l => l.StartsWith("swarm-keyring: ", StringComparison.Ordinal)).Split('=', 2)[1];
        yield return lines.Last(l => l.Length == 64);
    }

    private static async Task AssertHiddenAsync(TestSwarm swarm, IReadOnlyList<string> words, params string[] nodes)
    {
        var files = nodes.SelectMany(n => Directory.GetFiles(swarm.DirectoryOf(n), "*", SearchOption.AllDirectories))
            .Where(f => !f.EndsWith(".sock", StringComparison.Ordinal) && Path.GetFileName(f) != "lock");
        foreach (var file in files)
        {
            byte[]? content = [];
            await swarm.UntilAsync($"{file} can be read", () => Task.FromResult(TryRead(file, out content)));
            Assert.All(words, w => Assert.False(content.AsSpan().IndexOf(Encoding.UTF8.GetBytes(w)) >= 0, $"{file} holds {w}"));
        }
    }

    // False while the manager writes the file; a file that it has replaced meanwhile holds nothing any more.
    private static bool TryRead(string file, out byte[]? content)
    {
        content = null;
        try
        {
            using var stream = new FileStream(file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            content = new byte[stream.Length];
            stream.ReadExactly(content);
            return true;
        }
        catch (IOException)
        {
            return !File.Exists(file);
        }
    }

    private static async Task<BufferedCommandResult> ToolAsync(TestSwarm swarm, params string[] arguments) => await Cli.Wrap(BuiltPrograms.Swarmctl)
        .WithArguments(["raft-tool", .. arguments, "-d", swarm.DirectoryOf("m2")])
        .WithEnvironmentVariables(e => e.Set("PATH", $"{Path.GetDirectoryName(BuiltPrograms.Swarmd)}:{Environment.GetEnvironmentVariable("PATH")}"))
        .WithValidation(CommandResultValidation.None)
        .ExecuteBufferedAsync(Stop);
}
