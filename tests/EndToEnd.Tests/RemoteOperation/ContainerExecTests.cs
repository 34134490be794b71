using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

public sealed class ContainerExecTests(SharedLab shared) : SharedLabTest(shared)
{
    [Fact]
    public async Task ExecRunAndCp_BehaveAsInDocker_ForATaskOnAnotherNode()
    {
        await StartAsync();
        await RunOnAsync(
            Hosts[2], "sessions", "--pull-policy never --env GREETING=hello --stop-signal SIGKILL tiny sleep 3000");

        await Client.RunAsync(Path.Combine(BuiltPrograms.Repository, "tests", "exec", "session.sh"), "sessions");
    }
}
