using System.Globalization;

namespace SwarmOrleans.Tests.AppHost;

/// <summary>However the app host ends, nodes and tasks end too. The variable ROUNDS says how often in a row; once if it is not set.</summary>
public sealed class StopTests
{
    private static readonly int Rounds = int.Parse(Environment.GetEnvironmentVariable("ROUNDS") ?? "1", CultureInfo.InvariantCulture);

    // Each case takes half a minute, so a single round has one signal for each test.
    public static TheoryData<int> WhileRunning => Rounds == 1
        ? [AppHostProcess.Kill]
        : [AppHostProcess.Interrupt, AppHostProcess.Terminate, AppHostProcess.Kill];

    public static TheoryData<int> WhileStarting =>
        Rounds == 1 ? [AppHostProcess.Interrupt] : [AppHostProcess.Interrupt, AppHostProcess.Kill];

    [Theory]
    [MemberData(nameof(WhileRunning))]
    public async Task Signal_LeavesNoProcess_AndNoDirectory(int signal)
    {
        for (var round = 0; round < Rounds; round++)
        {
            using var host = AppHostProcess.Start("--managers", "1", "--workers", "1", "--executor", "process", "--port", "14342");
            await host.WritesAsync("alias swarmctl=");
            Assert.DoesNotContain("is in use", host.Output, StringComparison.Ordinal);
            Assert.True(Leftovers.Of(host.StateDirectory).Count >= 5, "two nodes and three tasks run");

            host.Signal(signal);
            await host.EndsAsync();
            await Leftovers.AreGoneAsync(host.StateDirectory);
        }
    }

    [Theory]
    [MemberData(nameof(WhileStarting))]
    public async Task Signal_WhileTheSwarmStarts_LeavesNoProcess_AndKeepsAGivenDirectory(int signal)
    {
        var directory = Directory.CreateTempSubdirectory("swarm-kept-").FullName;
        for (var round = 0; round < Rounds; round++)
        {
            using var host = AppHostProcess.Start("--managers", "3", "--workers", "0", "--executor", "process", "--port", "14442", "--state-dir", directory);
            while (!File.Exists(Path.Combine(directory, "manager-1", "lock")) || Leftovers.Of(directory).Count < 2)
            {
                await Task.Delay(20, TestContext.Current.CancellationToken);
            }

            host.Signal(signal);
            await host.EndsAsync();
            await Leftovers.AreGoneAsync(directory, isKept: true);
        }

        Directory.Delete(directory, recursive: true);
    }
}
