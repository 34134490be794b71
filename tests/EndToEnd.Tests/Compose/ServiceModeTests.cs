using SwarmOrleans.Contracts;
using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>Every setting works in every mode, in a first run and in a second.</summary>
public sealed class ServiceModeTests(SharedLab shared) : SharedLabTest(shared)
{
    private const string Scheduled = "mode: replicated-job, labels: {swarmorleans.schedule: '0 0 29 2 *'}";

    private const string Project = """
        services:
          peer:
            image: tiny
            hostname: neighbor
            deploy: {placement: {constraints: [node.hostname==h0]}}
          probe:
            image: declares-volume
            command: [sh, /probe.sh, "${THEN}"]
            stop_signal: SIGKILL
            environment: {RUN: "${RUN}", BRACES: "{{.Task.ID}}"}
            secrets: [token]
            configs: [{source: script, target: /probe.sh}]
            tmpfs: [/memory]
            volumes: ["named:/named", "templated:/templated", "./bound:/bound", /anonymous]
            deploy: {MODE, placement: {constraints: [node.hostname==h0]}}
        secrets:
          token: {file: ./token}
        configs:
          script: {file: ./probe.sh}
        volumes:
          named:
          templated: {name: "{{.Service.Name}}-{{.Node.Hostname}}"}
        """;

    // Each run appends its number to a file in every mount. Run 0 is the task beside a canary or a one-off.
    private const string Probe = """
        [ $RUN != 0 ] || exec sleep 1000
        say() { echo "run $RUN: $*;"; }
        say hostname $(hostname)
        say environment $BRACES
        say secret $(cat /run/secrets/token)
        for mount in named templated bound anonymous declared memory; do
          printf $RUN >> /$mount/runs
          say $mount $(cat /$mount/runs)
        done
        until who=$(wget -qO- http://peer/cgi-bin/who); do sleep 1; done
        say network ${who% *}
        say done
        [ "$1" != stay ] || exec sleep 1000
        """;

    private Host Manager => Hosts[0];

    [Theory]
    [InlineData("replicated", "mode: replicated", "replicated-probe-1")]
    [InlineData("global", "mode: global", "global-probe-NODE")]
    [InlineData("job", "mode: replicated-job", "job-probe-NODE")]
    [InlineData("global-job", "mode: global-job", "global-job-probe-NODE")]
    [InlineData("scheduled", Scheduled, "scheduled-probe-NODE")]
    [InlineData("one-off", "mode: replicated", "[0-9a-f]{12}")]
    [InlineData("canary", "labels: {swarmorleans.update-canary: 50%}", "canary-probe-1000001")]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task EverySetting_WorksTwice(string mode, string deploy, string hostname)
    {
        await WriteProjectAsync(mode, deploy);
        var nodeId = (await Swarm.NodeAsync(Manager)).Id;
        if (mode is "one-off" or "canary")
        {
            await UpAsync(mode, run: 0);
        }

        for (var run = 1; run <= 2; run++)
        {
            var output = await RunAsync(mode, run);

            var all = "12"[..run];
            var anonymous = mode == "one-off" ? $"{run}" : all;
            string[] facts =
            [
                $"hostname {hostname.Replace("NODE", nodeId, StringComparison.Ordinal)}",
                "environment {{.Task.ID}}", "secret hunter2", "network neighbor",
                $"named {all}", $"templated {all}", $"bound {all}",
                $"anonymous {anonymous}", $"declared {anonymous}", $"memory {run}",
            ];
            Assert.All(facts, fact => Assert.Matches($"run {run}: {fact};", output));
        }

        Assert.Equal("12", await Manager.ShellAsync($"cat /var/lib/docker/volumes/{mode}_probe-h0/_data/runs"));
        await AssertDownRemovesVolumesAsync(mode);
    }

    [Fact]
    public async Task ScheduledAndOneOffRuns_LeaveOnlyTheTaskHistory()
    {
        const int HistoryLimit = 5;
        await WriteProjectAsync("nightly", Scheduled);
        await UpAsync("nightly", run: 1);
        await ForceRunAsync("nightly_probe");
        var volumes = await VolumesAsync();

        for (var run = 0; run <= HistoryLimit; run++)
        {
            await ForceRunAsync("nightly_probe");
        }

        await Swarm.CtlAsync("run", "nightly_probe", "true");
        await Manager.ShellAsync("cd nightly; RUN=1 THEN=exit swarmctl compose run --no-deps probe true");

        await Manager.UntilPrintsAsync("docker ps -aq -f name=nightly_probe | wc -l", $"^{HistoryLimit}$");
        await Wait.UntilAsync("no volume was added", async () => !(await VolumesAsync()).Except(volumes).Any());
        await Wait.UntilAsync("only the history is stored", async () =>
        {
            var tasks = (await Swarm.Control.ListTasksAsync(new ListTasksRequest())).Tasks;
            return tasks.Count(task => task.ServiceAnnotations?.Name == "nightly_probe") == HistoryLimit;
        });
        await AssertDownRemovesVolumesAsync("nightly");
    }

    private async Task AssertDownRemovesVolumesAsync(string project)
    {
        await Manager.ShellAsync($"cd {project}; RUN=0 THEN=exit swarmctl compose down -v");
        Assert.DoesNotContain(await VolumesAsync(), name => name.StartsWith($"{project}_", StringComparison.Ordinal));
    }

    private async Task WriteProjectAsync(string name, string deploy)
    {
        await StartAsync();
        await Manager.ShellAsync("printf 'FROM tiny\\nVOLUME /declared\\n' | docker build -q -t declares-volume -");
        await Manager.WriteAsync($"{name}/compose.yaml", Project.Replace("MODE", deploy, StringComparison.Ordinal));
        await Manager.WriteAsync($"{name}/probe.sh", Probe);
        await Manager.WriteAsync($"{name}/token", "hunter2");
        await Manager.WriteAsync($"{name}/bound/runs", "");
    }

    private Task<string> UpAsync(string project, int run)
    {
        var then = project is "replicated" or "global" or "canary" ? "stay" : "exit";
        return Manager.ShellAsync(
            $"cd {project}; RUN={run} THEN={then} swarmctl compose up -d --no-push-local --resolve-image never");
    }

    private async Task<string> RunAsync(string mode, int run)
    {
        var service = $"{mode}_probe";
        if (mode == "one-off")
        {
            return await Swarm.CtlAsync("run", "--env", $"RUN={run}", service);
        }

        await UpAsync(mode, run);
        if (mode == "scheduled")
        {
            await ForceRunAsync(service);
        }

        await Manager.UntilPrintsAsync($"swarmctl service logs {service}", $"run {run}: done");
        return await Swarm.CtlAsync("service", "logs", service);
    }

    private async Task ForceRunAsync(string service)
    {
        var earlier = (await Swarm.TasksAsync(service)).Select(task => task.Id).ToHashSet();
        await Swarm.CtlAsync("service", "update", "--force", "--detach", service);
        await Wait.UntilAsync($"{service} has run", async () => (await Swarm.TasksAsync(service))
            .Any(task => task.Status.State == TaskState.Complete && !earlier.Contains(task.Id)));
    }

    private async Task<string[]> VolumesAsync() => (await Manager.Engine.DockerAsync("volume", "ls", "-q")).Split('\n');
}
