using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>The Docker executor: a service's settings, and the states of its containers.</summary>
public sealed class DockerTests(SharedLab shared) : SharedLabTest(shared)
{
    private Host Worker => Hosts[2];

    [Fact]
    public async Task DockerExecutor_PassesTheSpec_AdoptsAfterARestart_AndReportsFailures()
    {
        const string Format =
            "{{.Config.Env}} {{.Config.User}} {{.Config.WorkingDir}} {{.HostConfig.Memory}} {{.HostConfig.NanoCpus}} " +
            "{{.Config.StopSignal}} {{json .HostConfig.Mounts}} {{.Path}} {{.Args}}";
        await StartAsync();
        var container = await RunOnAsync(
            Worker,
            "spec",
            "--image tiny --command /bin/sh --args -c --args 'sleep 1000' --env A=b --label x=y --user 1000:1000 " +
            "--workdir /bin --memory-limit 64m --cpu-limit 0.5 --tmpfs /scratch --stop-signal SIGKILL");
        var actual = await Worker.Engine.InspectAsync(container, Format);
        Assert.Contains("[A=b", actual);
        Assert.Contains("1000:1000 /bin 67108864 500000000 SIGKILL", actual);
        Assert.Contains("/scratch", actual);
        Assert.Contains("/bin/sh [-c sleep 1000]", actual);

        var before = await TaskIdsAsync("spec");
        await Worker.Swarmd.Process.KillAsync();
        await Worker.Swarmd.StartAsync();

        const string Once = "service create --constraint node.hostname==h2 --restart-condition none";
        await CtlAsync($"{Once} --name fails tiny sh -c 'echo trying; echo cannot >&2; exit 1'");
        await CtlAsync($"{Once} --name missing no-such-image:1");
        await Client.UntilPrintsAsync("swarmctl service ps -a fails", @"task: non-zero exit \(1\)");
        var logs = await Swarm.TryCtlAsync("service", "logs", "fails");
        Assert.Equal(("fails.1@h2❯ trying\n", "fails.1@h2❯ cannot\n"), (logs.StandardOutput, logs.StandardError));
        await Client.UntilPrintsAsync("swarmctl service ps -a missing", "REJECTED");

        // The restarted agent has run later assignments, so it has adopted the earlier one.
        Assert.Equal(before, await TaskIdsAsync("spec"));
        Assert.Equal([container], await Worker.Engine.ContainersAsync());
        await CtlAsync("service rm spec");
        await Worker.UntilPrintsAsync($"docker inspect {container}", "(?i)no such object");
    }

    [Fact]
    public async Task DockerExecutor_PublishesPorts_AndSaysUnderWhichNumbers()
    {
        await StartAsync();
        await RunOnAsync(
            Worker, "web", "--publish mode=host,target=80,published=18080 --publish mode=host,target=80 tiny");
        Assert.Contains("18080 -> 80/tcp (host)", await CtlAsync("service ps web"));
        var ports = (await Swarm.RunningAsync("web")).Single().Status.PortStatus.Ports;
        var chosen = ports.Select(port => port.PublishedPort).Distinct().Single(port => port != 18080);
        await Client.UntilReachesAsync("h2:18080");
        await Client.UntilReachesAsync($"h2:{chosen}");

        await CtlAsync("service update web --publish-rm 80 --publish-add mode=host,target=80,published=18081");
        await Client.UntilReachesAsync("h2:18081");
        await Assert.ThrowsAsync<HttpRequestException>(() => Client.GetAsync("http://h2:18080/cgi-bin/who"));
    }

    [Fact]
    public async Task DockerExecutor_PutsContainersOnItsEnginesNetworks()
    {
        const string Format =
            "{{.HostConfig.NetworkMode}} {{range $n, $_ := .NetworkSettings.Networks}}[{{$n}}]{{end}}";
        await StartAsync();
        await CtlAsync("network create --name lan --driver bridge");
        foreach (var name in (string[])["host", "none", "lan"])
        {
            var container = await RunOnAsync(Worker, $"on-{name}", $"--network {name} --init tiny sleep 1000");
            Assert.Equal($"{name} [{name}]", await Worker.Engine.InspectAsync(container, Format));
        }

        // The network goes with its last container.
        await CtlAsync("service rm on-lan");
        await Worker.UntilPrintsAsync("docker network inspect lan", "not found|No such network");
    }
}
