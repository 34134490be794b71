using System.Text.RegularExpressions;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>Real faults reach <c>status</c> without a run of <c>doctor</c>, and end with their first remedy.</summary>
public sealed class ContinuousCheckTests : LabTest
{
    private const string Status = "swarmctl status --all || true";

    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task SiteWhoseAddressIsDead_IsCritical_UntilTheMachineStarts()
    {
        await StartAsync(new LabOptions { Hosts = 2 });
        await Lab.Dns.AddAsync("shop.test", Hosts[1]);
        await Swarm.CtlAsync("ingress", "enable");
        await CreateAsync("web --route shop.test:80,plain-http --constraint node.hostname==h0");
        await Swarm.UntilRunningAsync("web");

        await Hosts[1].PowerOffAsync();
        await Hosts[0].UntilPrintsAsync(Status, @"CRITICAL node h1.*route shop\.test\s+Remedy: start or reconnect h1");

        await Hosts[1].PowerOnAsync();
        await Hosts[0].UntilPrintsAsync(Status, "No problems found");
    }

    // The faults are on one manager, and the other one is asked: it knows them only from the grains.
    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task LostNat_BrokenDns_AndOomKills_AreListedOnEveryManager()
    {
        await StartAsync(new LabOptions { Hosts = 2, Managers = 2 });
        await Swarm.CtlAsync("network", "create", "back");
        await CreateAsync("web --network back --constraint node.hostname==h1");
        await CreateAsync(
            "hog --constraint node.hostname==h1 --limit-memory 32m --command sh --args -c "
            + "--args 'while sleep 2; do dd if=/dev/zero of=/dev/null bs=40M count=1; done'");
        var web = Assert.Single(await Swarm.UntilRunningAsync("web"));

        await Hosts[1].ShellAsync($"nsenter -t {web.Status.Container.Pid} -n ip link set lo down");
        await Hosts[1].ShellAsync("nft flush ruleset");

        await Hosts[0].UntilPrintsAsync(Status, @"no outbound NAT.*\s+Remedy: restart Docker on h1");
        await RunRemedyAsync("keeps killing its processes");
        await RunRemedyAsync("DNS fails in task");
        await Hosts[1].Engine.RestartAsync();
        await Hosts[0].UntilPrintsAsync(Status, "No problems found");
    }

    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task BoundDirectory_ThatIsMovedOrDeleted_IsListed_UntilItsServiceStartsAgain()
    {
        const string Uploads = "/var/lib/shop/uploads";
        await StartAsync(new LabOptions { Hosts = 1 });
        var host = Hosts[0];
        await host.ShellAsync($"mkdir -p {Uploads}");
        await CreateAsync($"web --detach=false --mount type=bind,source={Uploads},target=/uploads");

        foreach (var removal in (string[])["mv /var/lib/shop /var/lib/former", "rm -r /var/lib/shop"])
        {
            await host.ShellAsync(removal);
            await host.UntilPrintsAsync("swarmctl doctor || true", $"{Uploads} was deleted, moved or replaced");

            await host.ShellAsync($"swarmctl service stop web && mkdir -p {Uploads} && swarmctl service start web");
            await Swarm.UntilRunningAsync("web");
            await host.ShellAsync($"swarmctl exec web touch /uploads/new && test -e {Uploads}/new");
            await host.UntilPrintsAsync(Status, "No problems found");
        }
    }

    private Task<string> CreateAsync(string arguments) =>
        Hosts[0].ShellAsync($"swarmctl service create --image tiny --name {arguments}");

    private async Task RunRemedyAsync(string cause)
    {
        await Hosts[0].UntilPrintsAsync(Status, cause);
        var status = await Hosts[0].ShellAsync(Status);
        TestContext.Current.TestOutputHelper?.WriteLine(status);
        await Hosts[0].ShellAsync(Regex.Match(status, $"{cause}.*\\s+Remedy: .*\"(swarmctl .*)\"").Groups[1].Value);
        await Wait.UntilAsync($"the end of: {cause}", async () => !(await Hosts[0].ShellAsync(Status)).Contains(cause));
    }
}
