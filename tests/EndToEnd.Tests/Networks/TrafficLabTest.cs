using SwarmOrleans.Lab;
using SwarmOrleans.Lab.Traffic;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>A site on h1, which a task on h0 calls by its virtual IP, and the client through h0.</summary>
public abstract class TrafficLabTest : LabTest
{
    protected const string TurnOn = "swarmctl cluster update default --encrypt-traffic";
    protected const string TurnOff = $"{TurnOn}=false";

    protected static readonly string[] TrafficTools = ["curl", "tcpdump", "wg", "wireguard-go"];

    protected string Port => $"http://{Hosts[0].Address}:8080";

    protected string Route => $"--header 'Host: web.test' http://{Hosts[0].Address}";

    protected async Task DeployAsync(string image = "tiny")
    {
        await Hosts[0].ShellAsync("swarmctl ingress enable --acme-directory none; swarmctl network create --name shop");
        await CreateAsync("web", 1, "--image tiny --publish 8080:80 --route web.test:80,plain-http");
        await CreateAsync("caller", 0, $"--image {image}");
        await UntilServesAsync();
    }

    protected Task CreateAsync(string name, int host, string flags) => Hosts[0].ShellAsync(
        $"swarmctl service create --name {name} --network shop --no-resolve-image "
        + $"--constraint node.hostname==h{host} {flags}");

    protected Task UntilServesAsync() => Wait.UntilAsync("the site answers", async () =>
    {
        await Client.ShellAsync($"curl -fsm 3 -b secret-cookie=1 {Route}/cgi-bin/who");
        await Hosts[0].InsideAsync("caller", "timeout 3 wget -qO- web/cgi-bin/who?secret-call");
        return (await Client.ShellAsync($"curl -fsm 3 {Port}/cgi-bin/who?secret-port")).Length > 0;
    });

    /// <summary>Downloads 2 MB on each path during the action. No call may fail, and no task restart.</summary>
    protected async Task UnderLoadAsync(Func<Task> action)
    {
        await Hosts[1].InsideAsync("web", "head -c 2000000 /dev/urandom > /www/large");
        var web = await Hosts[1].Engine.ContainersAsync("web");
        var isDone = false;
        var loads = Task.WhenAll(
            DownloadAsync(Client.ShellAsync, Port),
            DownloadAsync(Client.ShellAsync, Route),
            DownloadAsync(line => Hosts[0].InsideAsync("caller", line), "http://web"));

        await action();

        Volatile.Write(ref isDone, true);
        TestContext.Current.TestOutputHelper?.WriteLine($"{(await loads).Sum()} downloads");
        Assert.Equal(web, await Hosts[1].Engine.ContainersAsync("web"));

        async Task<int> DownloadAsync(Func<string, Task<string>> run, string site)
        {
            var count = 0;
            var line = $"for i in 1 2 3 4 5; do timeout 30 busybox wget -qO- {site}/large; done | wc -c";
            while (!Volatile.Read(ref isDone))
            {
                Assert.Equal("10000000\n", await run(line));
                count += 5;
            }

            return count;
        }
    }

    /// <summary>The secrets that are readable between the nodes during the action.</summary>
    protected async Task<string[]> ReadableAsync(Func<Task> action)
    {
        var capture = await PacketCapture.StartAsync(Lab);
        await action();
        await capture.StopAsync();
        return Array.FindAll(["cookie", "port", "call", "query"], (string word) => capture.Contains($"secret-{word}"));
    }
}
