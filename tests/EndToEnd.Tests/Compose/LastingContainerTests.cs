using SwarmOrleans.Contracts;
using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>What a Compose service keeps through a crash, a backup tool and a new container.</summary>
public sealed class LastingContainerTests(SharedLab shared) : SharedLabTest(shared)
{
    // The image's VOLUME hides a part of the named volume. The slow service is unhealthy until it is told otherwise.
    private const string Project = """
        x-server: &server
          restart: always
          stop_grace_period: 1s
          deploy: {placement: {constraints: [node.hostname==h2]}, update_config: {monitor: 1s}}
        services:
          db:
            <<: *server
            image: with-volume
            container_name: lasting-db
            volumes: ["data:/db", /scratch]
            healthcheck: {test: "wget -qO- http://db/cgi-bin/who", interval: 1s, retries: 30}
          slow:
            <<: *server
            image: tiny
            healthcheck: {test: "test -e /ready", interval: 200ms, retries: 2}
        volumes:
          data:
        """;

    private Host Node => Hosts[2];

    [Fact]
    public async Task Service_KeepsItsContainer_AndItsNamesAndVolumesBeyondThat()
    {
        await StartAsync();
        await Node.ShellAsync("printf 'FROM tiny\\nVOLUME /db/data\\n' | docker build -q -t with-volume -");
        await Client.WriteAsync("lasting/compose.yaml", Project);
        await ComposeAsync("up --no-wait --resolve-image never");
        var task = (await Swarm.UntilRunningAsync("lasting_db")).Single();
        var container = task.Status.Container.ContainerId;
        var labelled = await Node.ShellAsync("docker ps -q --no-trunc "
            + "-f label=com.docker.compose.project=lasting -f label=com.docker.compose.service=db");
        Assert.Equal(container, labelled.Trim());
        await InDbAsync("touch /layer /db/data/orders /scratch/cache; hostname >/db/name");

        await Node.ShellAsync("kill -KILL $(docker inspect -f '{{.State.Pid}}' lasting-db)");
        await Client.UntilPrintsAsync("swarmctl service ps lasting_db", @"restarts: 1; last exit status 137");
        await InDbAsync("test -e /layer");

        await Node.ShellAsync("docker stop lasting-db");
        await Client.UntilPrintsAsync("swarmctl service ps lasting_db", "STOPPED.*through the engine");
        Assert.Empty(await Node.Engine.ContainersAsync("lasting_db"));
        await Node.ShellAsync("docker start lasting-db; docker pause lasting-db");
        await Client.UntilPrintsAsync("swarmctl service ps lasting_db", "PAUSED");
        await Node.ShellAsync("docker unpause lasting-db");
        await Wait.UntilAsync("db serves", async () => (await Swarm.RunningAsync("lasting_db")).Single().IsServing());
        Assert.Equal([task.Id], await TaskIdsAsync("lasting_db"));
        Assert.Equal(1ul, (await Swarm.RunningAsync("lasting_db")).Single().Lifecycle()!.Restarts);

        await AssertSlowStartFinishesAsync();

        // A container that has crashed a moment ago would stay for its log. A restart clears that.
        await ComposeAsync("restart db");
        await ComposeAsync("up -d --resolve-image never --force-recreate db");
        await Wait.UntilAsync("db is new", async () => await TaskIdsAsync("lasting_db") is [var id] && id != task.Id);
        await InDbAsync("test ! -e /layer -a -e /db/data/orders -a -e /scratch/cache -a $(hostname) = $(cat /db/name)");
        await Wait.UntilAsync("the old container is gone", async () =>
            !(await Node.ShellAsync("docker ps -aq --no-trunc")).Contains(container, StringComparison.Ordinal));

        await ComposeAsync("down");
        Assert.NotEmpty(await Node.ShellAsync("find $(docker info -f '{{.DockerRootDir}}')/volumes -name orders"));
    }

    private async Task AssertSlowStartFinishesAsync()
    {
        await Client.UntilPrintsAsync("swarmctl service ps lasting_slow", "UNHEALTHY");
        Assert.StartsWith("lasting-slow-1 ", await InDbAsync("wget -qO- http://slow/cgi-bin/who"));
        var unhealthy = (await Swarm.TasksAsync("lasting_slow")).Single();
        await Node.Engine.DockerAsync("exec", unhealthy.Status.Container.ContainerId, "touch", "/ready");
        var healthy = (await Swarm.UntilRunningAsync("lasting_slow")).Single();
        Assert.Equal(unhealthy.Id, healthy.Id);
        Assert.Equal(1ul, healthy.Lifecycle()!.Starts);
    }

    private Task<string> InDbAsync(string line) => Node.Engine.DockerAsync("exec", "lasting-db", "sh", "-ec", line);

    private Task<string> ComposeAsync(string line) => Client.ShellAsync($"cd lasting; swarmctl compose {line}");
}
