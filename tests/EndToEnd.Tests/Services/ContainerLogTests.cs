using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

public sealed class ContainerLogTests(SharedLab shared) : SharedLabTest(shared)
{
    [Fact]
    public async Task Logs_ThatAreFollowed_HaveAllThatLaterContainersWrite_AndTheirDetails()
    {
        await StartAsync();
        await CtlAsync(
            "service create --name talk --container-label tier=front --log-driver json-file --log-opt labels=tier " +
            "--update-parallelism 0 tiny sh -c 'echo hello; echo last; exec serve'");
        await Client.UntilPrintsAsync("swarmctl service logs talk", "❯ last");
        var follower = await Client.StartAsync(
            "follower", "swarmctl", "service", "logs", "--follow", "--details", "--tail", "1", "talk");
        await Wait.UntilAsync("the follower has subscribed", () => follower.Log.Contains("tier=front last"));

        await CtlAsync("service scale talk=3");
        await Wait.UntilAsync("both are read", () => follower.Log.AsSpan().Count("❯ tier=front hello") == 2);
        await CtlAsync("service update talk --force");
        await Wait.UntilAsync("all five are read", () => follower.Log.AsSpan().Count("❯ tier=front hello") == 5);
        await follower.KillAsync();
    }

    [Fact]
    public async Task ContainerThatWasNeverReady_HasALog_AlsoAfterItsRemoval()
    {
        const string Compose = "swarmctl compose -p unready -f unready.yaml";
        await StartAsync();
        await Client.WriteAsync("unready.yaml", """
            services:
              api:
                image: tiny
                restart: unless-stopped
                command: sh -c 'echo version ${VERSION:-1}; exec serve'
                healthcheck: {test: "[ ${VERSION:-1} = 2 ]", interval: 1s, start_period: 5m}
            """);
        await Client.ShellAsync($"{Compose} up --no-wait --no-push-local --pull never");
        await Client.UntilPrintsAsync($"{Compose} logs", "version 1");

        await Client.ShellAsync($"VERSION=2 {Compose} up --no-wait --no-push-local --pull never");
        await Client.UntilPrintsAsync($"{Compose} logs", "version 2");
        await Wait.UntilAsync("the first container is removed", async () => await CountContainersAsync() == 1);
        Assert.Equal("version 1\nversion 2\n", await Client.ShellAsync($"{Compose} logs --no-log-prefix"));
        await Client.ShellAsync($"{Compose} down");
    }

    [Fact]
    public async Task Crash_IsInTheTimeline_AndItsLogOutlivesTheProject_UntilItsVolumesGo()
    {
        const string Compose = "swarmctl compose -p crash -f crash.yaml";
        await StartAsync();
        await Client.WriteAsync("crash.yaml", """
            services:
              api: {image: tiny, restart: always, command: sh -c 'echo FIRST-ERROR; exit 42'}
            """);
        await Client.ShellAsync($"{Compose} up --no-wait --no-push-local --pull never");
        await Client.UntilPrintsAsync("swarmctl events --stack crash", @"exit status 42 \(\d+ times");
        await Client.ShellAsync($"{Compose} down");
        await Client.UntilPrintsAsync($"{Compose} logs --since 1d --until 0s", @"crash_api\.1\.\w+@\S+ FIRST-ERROR");

        await Client.ShellAsync($"{Compose} down -v");
        await Client.UntilPrintsAsync($"{Compose} logs --since 1d 2>&1 || true", "no saved lines");
    }

    private async Task<int> CountContainersAsync()
    {
        var count = 0;
        foreach (var host in Hosts.Where(host => host != Client))
        {
            var ids = await host.Engine.DockerAsync("ps", "-aq", "-f", "label=com.docker.compose.project=unready");
            count += ids.Split('\n', StringSplitOptions.RemoveEmptyEntries).Length;
        }

        return count;
    }
}
