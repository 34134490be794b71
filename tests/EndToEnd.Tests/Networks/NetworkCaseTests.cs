using CliWrap;
using CliWrap.Buffered;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>The common cases of <c>tests/networks/cases.sh</c>, on shared hosts. The extended tier runs all.</summary>
[Collection(typeof(Exclusive))]
public sealed class NetworkCaseTests(NetworkCaseTests.Lab lab) : IClassFixture<NetworkCaseTests.Lab>
{
    private static readonly string Scripts = Path.Combine(BuiltPrograms.Repository, "tests", "networks");

    [Theory]
    [InlineData("task_names")]
    [InlineData("own_address")]
    [InlineData("standalone_ports")]
    [InlineData("without_agent")]
    [InlineData("local_volumes")]
    public Task Case_Passes(string name) => lab.RunAsync(name);

    [Fact]
    public Task RealStack_WritesAndReads_ThroughUpdateDrainAndRestart() =>
        lab.RunAsync("real_stack", "traefik", "nginx", "node", "npm", "redis-server", "/usr/lib/postgresql/15/bin/postgres");

    /// <summary>The first case starts the hosts. After a failure they are removed, so the next case starts clean.</summary>
    public sealed class Lab : IAsyncDisposable
    {
        private readonly string _directory = Path.Combine(Path.GetTempPath(), $"cases-{Environment.ProcessId}");

        public async Task RunAsync(string name, params string[] tools)
        {
            DockerDaemon.RequireDocker(needsNetworkNamespaces: true);
            foreach (var tool in tools.Concat(["curl", "dnsmasq", "docker", "iptables", "nft", "pgrep"]))
            {
                Assert.SkipUnless(Environment.GetEnvironmentVariable("PATH")!.Split(':').Any(folder => File.Exists(Path.Combine(folder, tool))), $"{tool} is not installed");
            }

            var result = await ExecuteAsync(name);
            if (!result.IsSuccess)
            {
                await DisposeAsync();
                Assert.Fail($"exit status {result.ExitCode}\n{result.StandardOutput}{result.StandardError}");
            }
        }

        public async ValueTask DisposeAsync() => await (Directory.Exists(_directory) ? ExecuteAsync("down") : Task.CompletedTask);

        private async Task<BufferedCommandResult> ExecuteAsync(string argument) => await Cli.Wrap("timeout")
            .WithArguments(["15m", Path.Combine(Scripts, "cases.sh"), argument])
            .WithEnvironmentVariables(e => e.Set("LAB", _directory).Set("KEEP", "1").Set("BUILD", new FileInfo(BuiltPrograms.Swarmd).Directory!.Name))
            .WithValidation(CommandResultValidation.None)
            .ExecuteBufferedAsync();
    }
}
