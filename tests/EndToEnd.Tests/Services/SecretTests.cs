using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>Secrets and configs from swarmctl to the tasks that need them, and nowhere else.</summary>
public sealed class SecretTests(SharedSwarms shared)
{
    private const string Hidden = "a-very-hidden-word";

    [Fact]
    public async Task SecretsAndConfigs_ReachTheirTask_AndGoWithIt()
    {
        var swarm = await shared.WithProcessesAsync();
        var (secret, config) = (Path.Combine(swarm.DirectoryOf("m1"), "secret.txt"), Path.Combine(swarm.DirectoryOf("m1"), "config.txt"));
        await File.WriteAllTextAsync(secret, Hidden, TestContext.Current.CancellationToken);
        await File.WriteAllTextAsync(config, "task {{.Task.Slot}} of {{.Service.Name}}", TestContext.Current.CancellationToken);
        await swarm.DoAsync("secret", "create", "key", "--file", secret);
        await swarm.DoAsync("config", "create", "text", "--file", config, "--template-driver", "golang");
        File.Delete(secret);
        var output = Path.Combine(swarm.DirectoryOf("m1"), "seen");
        await swarm.DoAsync(
            "service", "create", "--name", "reader", "--image", "x", "--user", "root", "--secret", "key", "--config", "text", "--env", "WHO={{.Service.Name}}.{{.Task.Slot}}",
            "--command", "/bin/sh", "--args", "-c", "--args",
            $"echo $SWARM_SECRETS_DIR > {output}.dir; echo \"$WHO; $(cat $SWARM_SECRETS_DIR/key); $(cat $SWARM_CONFIGS_DIR/text)\" > {output}.tmp; mv {output}.tmp {output}; sleep 1000");
        await swarm.UntilAsync("running", async () => (await swarm.RunningAsync("reader")).Count == 1);
        await swarm.UntilAsync("seen", () => Task.FromResult(File.Exists(output)));
        Assert.Equal($"reader.1; {Hidden}; task 1 of reader\n", await File.ReadAllTextAsync(output, TestContext.Current.CancellationToken));
        var files = (await File.ReadAllTextAsync(output + ".dir", TestContext.Current.CancellationToken)).Trim();
        Assert.NotEmpty(Directory.GetFiles(files));
        Assert.False(files.StartsWith(swarm.DirectoryOf("m1"), StringComparison.Ordinal), $"{files} is on the disk");
        Assert.DoesNotContain(Hidden, await swarm.DoAsync("service", "inspect", "reader", "--output", "json"), StringComparison.Ordinal);
        Assert.DoesNotContain(Hidden, await swarm.DoAsync("secret", "inspect", "key", "--output", "json"), StringComparison.Ordinal);
        Assert.Contains("is in use by the following service: reader", (await swarm.TryAsync("secret", "rm", "key")).StandardError, StringComparison.Ordinal);
        Assert.DoesNotContain(Hidden, swarm["m1"].Log, StringComparison.Ordinal);

        await swarm.DoAsync("service", "rm", "reader");
        await swarm.UntilAsync("files gone", () => Task.FromResult(!Directory.Exists(files)));
        await swarm.DoAsync("secret", "rm", "key");
        await swarm.DoAsync("config", "rm", "text");
    }
}
