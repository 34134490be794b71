using SwarmOrleans.Lab.Engines;
using SwarmOrleans.Lab.Swarms;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>One socket for the swarm and for the containers of one machine.</summary>
public sealed class LocalEngineTests : StandbyLabTest
{
    [Fact]
    public async Task Containers_AreUsedThroughTheSwarmsSocket_StreamsIncluded()
    {
        // It reads until the client has no more to say, and then answers.
        const string Repeat = "sh -c 'read x; read end; echo $x'";
        const string Listen = "sh -c 'echo begun; read x; echo got $x; sleep 1000'";
        await StartAsync();
        foreach (var client in Engine.Clients)
        {
            var docker = $"{client} --host {Swarmd.DockerApi}";
            Assert.Equal("one\n", await Node.ShellAsync($"echo one | {docker} run -i --rm --net none tiny {Repeat}"));
            await Node.ShellAsync($"{docker} run -d --name box --network none tiny {Listen}");
            Assert.Equal("two\n", await Node.ShellAsync($"echo two | {docker} exec -i box {Repeat}"));
            Assert.Equal("begun\ngot\n", await Node.ShellAsync($"{docker} logs box"));
            await Node.ShellAsync($"{docker} rm -f box");
        }

        await Node.Engine.Process.StopAsync();
        Assert.Contains("cannot connect to the Docker engine", await DockerFailsAsync("ps"));
        await InitAsync();
        await Node.Engine.StartAsync();
        await DockerAsync("ps");
    }
}
