using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>Images go from the user's engine to every node, and there is no registry.</summary>
public sealed class ImageStoreTests(SharedLab shared) : SharedLabTest(shared)
{
    [Fact]
    public async Task PushedImage_RunsOnEveryNode_AndAChangeSendsOneLayer()
    {
        await StartAsync();
        await Client.WriteAsync("app/Dockerfile", "FROM tiny\nCOPY assets /assets\nCOPY version /www/version\n");
        await Client.ShellAsync("cd app; head -c 5M /dev/urandom > assets; echo 1 > version; docker build -t app:1 .");
        Assert.Matches(@"Pushed app:1: sent [\d.]+ ?MiB", await CtlAsync("image push app:1"));
        await Client.UntilPrintsAsync("swarmctl image ls", @"(?m)^app .* 2/2");

        await CtlAsync("service create --name app --image app:1 --mode global --update-monitor 1s --detach=false");
        var checksum = await Client.ShellAsync("sha256sum < app/assets");
        foreach (var host in Hosts)
        {
            Assert.Equal(checksum, await host.InsideAsync("app", "sha256sum < /assets"));
        }

        Assert.Contains("in use by a spec or revision of app", await Client.ShellFailsAsync("swarmctl image rm app:1"));

        // Nodes pull before they stop a task.
        var before = await TaskIdsAsync("app");
        var missing = $"swarmctl service update app --detach=false --image {Client.Address}:5999/missing:1";
        Assert.Contains("paused before stopping task", await Client.ShellFailsAsync(missing));
        Assert.Equal(before, await TaskIdsAsync("app"));

        await Client.ShellAsync("cd app; echo 2 > version; docker build -t app:2 .");
        Assert.Matches(@"Pushed app:2: sent [\d.]+ ?(KiB|bytes) of [\d.]+ ?MiB", await CtlAsync("image push app:2"));
        await CtlAsync("service update app --image app:2 --detach=false");
        foreach (var host in Hosts)
        {
            Assert.Equal("2\n", await host.InsideAsync("app", "cat /www/version"));
        }
    }
}
