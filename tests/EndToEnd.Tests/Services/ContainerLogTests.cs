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
}
