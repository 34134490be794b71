using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

public sealed class RouteTests(SharedLab shared) : SharedLabTest(shared)
{
    [Fact]
    public async Task Route_GetsOneAcmeCertificate_AndLosesNoRequestInAnUpdate()
    {
        await StartAsync("curl", "openssl", "pebble");
        var pebble = await Pebble.StartAsync(Lab, TimeSpan.FromDays(90));
        await Lab.Dns.AddAsync("shop.test", Hosts[2]);
        await Hosts[0].ShellAsync($"swarmctl ingress enable {pebble.Flags}");
        await CtlAsync(
            "service create --name shop --image tiny --replicas 2 --route shop.test:80 --update-monitor 1s " +
            "--route '*.shop.internal:80,compress' --route www.shop.internal,redirect=shop.test " +
            "--health-cmd 'wget -qO- 127.0.0.1/cgi-bin/who' --health-interval 1s --health-start-period 1m " +
            "--detach=false");

        var requests = Hosts
            .Select(host => $"curl -fsS -m 30 --cacert {pebble.Root} --resolve shop.test:443:{host.Address} ")
            .Select(curl => curl + "https://shop.test/cgi-bin/who")
            .ToList();
        foreach (var request in requests)
        {
            await Client.UntilPrintsAsync(request, "^[0-9a-f]{12} ");
        }

        var root = await Hosts[0].ShellAsync("swarmctl ingress ca");
        await Client.WriteAsync("local-ca.pem", root);
        var local = $"curl -si --compressed -m 30 --cacert local-ca.pem --connect-to ::{Hosts[1].Address}:";
        await Client.UntilPrintsAsync($"{local} https://a.shop.internal/cgi-bin/who", "gzip(?s:.*)\n[0-9a-f]{12} ");
        await Client.UntilPrintsAsync($"{local} https://www.shop.internal/a?b", @"location: https://shop\.test/a\?b");
        Assert.Equal(1, pebble.Orders);
        Assert.Equal("308", await Client.ShellAsync("curl -so /dev/null -w '%{http_code}' http://shop.test"));

        var containers = new HashSet<string>();
        var update = CtlAsync("service update shop --env-add VERSION=2 --detach=false");
        while (!update.IsCompleted)
        {
            foreach (var request in requests)
            {
                containers.Add((await Client.ShellAsync(request)).Split(' ')[0]);
            }
        }

        await update;
        Assert.True(containers.Count > 2, "the requests did not reach both an old and a new task");

        var log = await CtlAsync("route logs SHOP.test");
        foreach (var host in Hosts)
        {
            Assert.Matches($@"Z {host.Name} \S+ GET shop.test /cgi-bin/who 200 \S+ms shop\.[12]\.\w+ [0-9a-f]{{16}}", log);
        }

        await Swarm.CtlAsync("ingress", "disable");
    }
}
