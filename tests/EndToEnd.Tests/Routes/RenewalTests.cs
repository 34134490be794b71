using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

public sealed class RenewalTests : LabTest
{
    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task CertificateOfABoundAccount_IsRenewedWithOneOrder_BeforeItExpires()
    {
        await StartAsync(new LabOptions { Hosts = 1 }, "curl", "openssl", "pebble");
        var pebble = await Pebble.StartAsync(Lab, TimeSpan.FromSeconds(45), requiresBinding: true);
        await Lab.Dns.AddAsync("shop.test", Hosts[0]);
        await Hosts[0].ShellAsync("swarmctl service create --name shop --image tiny --route shop.test:80");
        await Swarm.UntilRunningAsync("shop");
        await Hosts[0].ShellAsync($"swarmctl ingress enable {pebble.Flags}");
        await Hosts[0].UntilPrintsAsync("swarmctl route ls", "externalAccountRequired.*--acme-eab-key-id");

        var bind = $"swarmctl ingress enable -d --acme-eab-key-id {Pebble.KeyId} --acme-eab-key-file -";
        await Hosts[0].ShellAsync($"echo d3Jvbmc | {bind}");
        await Hosts[0].UntilPrintsAsync("swarmctl route ls", "check --acme-eab-key-id");
        await Hosts[0].ShellAsync($"echo {Pebble.HmacKey} | {bind}");
        var expiry = $"curl -fsSv -m 10 --cacert {pebble.Root} https://shop.test/cgi-bin/who 2>&1 | grep 'expire date'";
        await Client.UntilPrintsAsync($"{expiry} && echo valid", "valid");

        // A handshake with an expired certificate fails the test.
        var first = await Client.ShellAsync(expiry);
        while (await Client.ShellAsync(expiry) == first)
        {
            await Task.Delay(TimeSpan.FromSeconds(1), TestContext.Current.CancellationToken);
        }

        Assert.Equal(2, pebble.Orders);
    }
}
