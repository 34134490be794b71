using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

public sealed class ProblemTests(SharedLab shared) : SharedLabTest(shared)
{
    [Fact]
    public async Task ServiceThatIsDown_IsInStatusAndDoctor_UntilItIsFixed()
    {
        await StartAsync();
        await Swarm.CtlAsync("service", "create", "--name", "broken", "--image", "tiny", "--command", "false");
        await Wait.UntilAsync("status names it", async () =>
            await Swarm.TryCtlAsync("status") is { ExitCode: 1 } status
            && status.StandardOutput.Contains("CRITICAL service broken", StringComparison.Ordinal));
        await Wait.UntilAsync("doctor names it", async () =>
            await Swarm.TryCtlAsync("doctor") is { ExitCode: 1 } doctor
            && doctor.StandardOutput.Contains("service broken: ", StringComparison.Ordinal));

        await Swarm.CtlAsync("service", "update", "broken", "--command", "sleep", "--args", "1000");
        await Wait.UntilAsync("status no longer names it", async () =>
            await Swarm.TryCtlAsync("status") is { ExitCode: 0 or 1 } status
            && !status.StandardOutput.Contains("service broken", StringComparison.Ordinal));
        await Swarm.CtlAsync("service", "rm", "broken");
    }
}
