using System.Text.RegularExpressions;
using SwarmOrleans.Contracts;
using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>One <c>swarmctl route logs -f</c> on the manager, while the worker's proxy meets each fault.</summary>
[Trait(Tier.Trait, Tier.Extended)]
public sealed class AccessLogTests : LabTest
{
    private const string LogFile = "/var/lib/swarmd/worker/access-log";
    private const string PidFile = "/var/lib/swarmd/worker/proxy.pid";

    private Host Manager => Hosts[0];

    private Host Worker => Hosts[1];

    [Fact]
    public async Task Log_ExplainsAnErrorPage_AndOutlastsFaults()
    {
        await StartAsync(new LabOptions { Hosts = 2, DiskMegabytes = 1024 }, "curl");
        await Lab.Dns.AddAsync("shop.test", Worker);
        await Manager.ShellAsync("swarmctl ingress enable");
        const string Create = "swarmctl service create --image tiny --constraint node.role==manager";
        await Manager.ShellAsync($"{Create} --name web --route shop.test:80,plain-http");
        await Manager.ShellAsync(
            $"{Create} --name api --route shop.test/api:80,plain-http --command sh --args -c "
            + "--args 'exec nc -ll -p 80 -e sed -n 1q'");
        await Client.UntilPrintsAsync("curl -s shop.test/cgi-bin/who", "^[0-9a-f]{12} ");
        await Client.UntilPrintsAsync("curl -si shop.test/api", " 502 ");
        await Manager.ShellAsync("setsid swarmctl route logs -f > followed 2>&1 < /dev/null &");

        await ExplainsAnErrorPageAsync();
        await OutlastsRestartsAsync();
        await OutlastsAFullDiskAsync();
        await OutlastsTheLossOfItsFileAsync();
        Print(await Manager.ShellAsync("cut -c-200 followed | grep -v /full"));
        Assert.Equal("", await Manager.ShellAsync("grep -v ^Warning followed | sort | uniq -d"));
        await IsErasedAsync();
    }

    private static void Print(string text) => TestContext.Current.TestOutputHelper?.WriteLine(text);

    private async Task ExplainsAnErrorPageAsync()
    {
        var page = await Client.ShellAsync("curl -s -X POST 'shop.test/api/orders?token=hunter2'");
        Print(page);
        var id = Regex.Match(page, "[0-9a-f]{16}").Value;
        await Manager.UntilPrintsAsync(
            $"swarmctl route logs --request-id {id}",
            $@"^\S+ h1 {Client.Address} POST shop.test /api/orders 502 \S+ms api\.1\.\w{{12}} {id} the task ");
        Assert.Equal("0\n", await Worker.ShellAsync($"grep -ac hunter2 {LogFile} || true"));
    }

    private async Task OutlastsRestartsAsync()
    {
        await Worker.Swarmd.Process.StopAsync();
        await Client.ShellAsync("curl -s shop.test/without-agent");
        await UntilFollowedAsync("cannot read the log of node h1");
        await Worker.Swarmd.StartAsync();
        await UntilFollowedAsync(" /without-agent ");

        await Worker.ShellAsync($"kill -9 $(cat {PidFile})");
        await UntilLogsAsync("/after-crash");
        Assert.Contains(" /without-agent ", await Manager.ShellAsync("swarmctl route logs"), StringComparison.Ordinal);
    }

    private async Task OutlastsAFullDiskAsync()
    {
        Worker.Disk.Fill();
        var statuses = await Client.ShellAsync(
            "curl -s -o /dev/null -w '%{http_code}\\n' \"shop.test/full$(printf %0900d 0)[1-50]\" | sort -u");
        Assert.Equal("404\n", statuses);
        await UntilFollowedAsync(@"node h1 did not log \d+ of its requests");
        Worker.Disk.Free();
        await UntilLogsAsync("/with-room");
    }

    private async Task OutlastsTheLossOfItsFileAsync()
    {
        await Worker.ShellAsync($"truncate -s 0 {LogFile}");
        await UntilLogsAsync("/truncated");
        await Worker.ShellAsync($"rm {LogFile}");
        await UntilLogsAsync("/deleted");
    }

    private async Task IsErasedAsync()
    {
        var stop = TestContext.Current.CancellationToken;
        var ingress = new IngressControl.IngressControlClient(Manager.Swarmd.Channel);
        var info = await ingress.GetIngressAsync(new GetIngressRequest(), cancellationToken: stop);
        info.Spec.DisableAccessLog = true;
        var update = new UpdateIngressRequest { Spec = info.Spec, SpecVersion = info.SpecVersion };
        await ingress.UpdateIngressAsync(update, cancellationToken: stop);
        await UntilFollowedAsync("the access log is off");
        await Worker.UntilPrintsAsync($"stat -c %s {LogFile}", $"^{AccessLogHeader.Bytes}$");

        await Manager.ShellAsync("swarmctl ingress disable");
        await Worker.UntilPrintsAsync($"test -e {LogFile} || echo erased", "erased");
    }

    private Task UntilFollowedAsync(string pattern) => Manager.UntilPrintsAsync("cat followed", pattern);

    private Task UntilLogsAsync(string path) =>
        Manager.UntilPrintsAsync($"curl -s -m 5 -o /dev/null shop.test{path}; cat followed", $" {path} ");
}
