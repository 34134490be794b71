using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.ComposeDifferential;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

public sealed class ProtectionTests(SharedLab shared) : SharedLabTest(shared)
{
    [Fact]
    public async Task Password_HoldsOnEveryProxyOnceTheCommandReturns_AndOnlyManagersHaveTheConsolesKey()
    {
        await StartAsync("curl");
        await CtlAsync("service create --name staging --image tiny --route staging.internal:80");
        await Hosts[0].ShellAsync("swarmctl ingress enable --console console.internal");
        await Client.WriteAsync("staging-ca.pem", await Hosts[0].ShellAsync("swarmctl ingress ca"));
        const string Page = "https://staging.internal/cgi-bin/who";
        foreach (var host in Hosts)
        {
            await Client.UntilPrintsAsync(StatusAt(host, Page), "200");
        }

        await Client.ShellAsync($"echo '{RouteClient.Ana}' | swarmctl secret create staging-users");
        await CtlAsync("service update staging -d --route staging.internal:80,basic-auth=staging-users");
        foreach (var host in Hosts)
        {
            Assert.Equal("401", await Client.ShellAsync(StatusAt(host, Page)));
            Assert.Equal("200", await Client.ShellAsync(StatusAt(host, $"-u ana:secret {Page}")));
            await Client.ShellFailsAsync(StatusAt(host, "https://console.internal"), status: 60);
        }

        var token = await Hosts[0].ShellAsync("swarmctl access create staging --once");
        var logIn = StatusAt(Hosts[0], $"-d token={token.Trim()} https://console.internal:8443/login");
        Assert.Equal("303", await Client.ShellAsync(logIn));
        await Hosts[0].ShellAsync("swarmctl ingress enable -d --console none && swarmctl ingress disable");
        await Client.UntilPrintsAsync($"{logIn} || true", "000");
    }

    private static string StatusAt(Host host, string arguments) => "curl -so /dev/null -m 30 -w '%{http_code}' "
        + $"--cacert staging-ca.pem --connect-to ::{host.Address}: {arguments}";
}
