using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>Published ports beside the listeners of a machine.</summary>
public sealed class PortConflictTests(SharedLab shared) : SharedLabTest(shared)
{
    [Fact]
    public async Task Publishing_IsRefusedForTheWayIn_AndLeavesLoopbackListenersTheirTraffic()
    {
        await StartAsync("busybox", "curl");
        await Hosts[1].WriteAsync("local/who", "the host");
        var ssh = await Hosts[1].StartAsync("port-22", "busybox", "httpd", "-f", "-p", "22");
        var local = await Hosts[1].StartAsync("local", "busybox", "httpd", "-f", "-p", "127.0.0.1:8093", "-h", "local");
        try
        {
            const string Create = "swarmctl service create --name git";
            await Client.UntilPrintsAsync($"{Create} --publish 22:80 --dry-run tiny 2>&1", "on h1, and is protected");
            Assert.Contains("is protected", await Client.ShellFailsAsync($"{Create} --publish 4242:80 tiny"));

            await Client.ShellAsync($"{Create} --publish 8093:80 --hostname container tiny");

            await Client.UntilPrintsAsync("curl -s h1:8093/cgi-bin/who", "^container");
            await Hosts[1].UntilPrintsAsync("curl -s 127.0.0.1:8093/who", "the host");
        }
        finally
        {
            await ssh.KillAsync();
            await local.KillAsync();
        }
    }
}
