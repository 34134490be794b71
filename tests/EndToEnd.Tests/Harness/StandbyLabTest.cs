using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Lab.Swarms;

namespace SwarmOrleans.Tests.EndToEnd.Harness;

/// <summary>A test on one host, whose swarmd is on standby and passes container requests on to the engine.</summary>
public abstract class StandbyLabTest : LabTest
{
    protected Host Node => Hosts[0];

    protected async Task StartAsync()
    {
        await StartAsync(new LabOptions { Hosts = 1, Managers = 0 });
        Node.Swarmd.UsesEngine = false;
        await Node.Swarmd.StartAsync("--standby", "--docker-socket", "unix:///var/run/docker.sock");
        await Wait.UntilAsync("swarmd answers", async () => await DockerAsync("info") != "");
    }

    /// <summary>Runs the docker CLI against swarmd. It must succeed.</summary>
    protected async Task<string> DockerAsync(string line) =>
        (await Node.ShellAsync($"docker --host {Swarmd.DockerApi} {line}")).Trim();

    protected Task<string> DockerFailsAsync(string line) =>
        Node.ShellFailsAsync($"docker --host {Swarmd.DockerApi} {line}", 1);

    protected Task InitAsync() => DockerAsync($"swarm init --advertise-addr {Node.Address}");
}
