using SwarmOrleans.Lab.Engines;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

public sealed class CanaryTests(SharedLab shared) : SharedLabTest(shared)
{
    private const string Requests =
        "curl -sk -m 30 -o /dev/null -w '%{http_code}\\n' 'https://canary.internal/cgi-bin/status?[1-40]'";

    [Fact]
    public async Task Canary_IsRolledBackForItsErrors_AndPromotedWithoutThem()
    {
        await StartAsync("curl");
        await Lab.ImportAsync(LabImage.Tiny with
        {
            Name = "status",
            Scripts = new Dictionary<string, string>(LabImage.Tiny.Scripts)
            {
                ["/www/cgi-bin/status"] = """printf "HTTP/1.0 $STATUS Status\r\n\r\n" """,
            },
        });
        await Lab.Dns.AddAsync("canary.internal", Hosts[2]);
        await Swarm.CtlAsync("ingress", "enable");
        await CtlAsync(
            "service create --name canary --image status --env STATUS=200 --route canary.internal:80 " +
            "--update-canary 25% --update-canary-max-errors 5% --update-canary-min-requests 20 " +
            "--update-canary-duration 10s --update-monitor 1s --detach=false");
        await UntilStatusesAsync("200");
        var before = await TaskIdsAsync("canary");

        await CtlAsync("service update canary --env-add STATUS=500");
        await UntilStatusesAsync("200", "500");
        await UntilEventAsync("canary rolled back: ");
        await UntilStatusesAsync("200");
        Assert.Equal(before, await TaskIdsAsync("canary"));

        await CtlAsync("service update canary --env-add STATUS=202");
        await UntilEventAsync("canary promoted: 0 of");
        await UntilStatusesAsync("202");
        await Swarm.CtlAsync("ingress", "disable");
    }

    private Task UntilStatusesAsync(params string[] statuses) =>
        Client.UntilPrintsAsync($"{Requests} | sort -u | xargs", $"^{string.Join(' ', statuses)}$");

    // A canary is judged only while it gets requests.
    private Task UntilEventAsync(string text) =>
        Client.UntilPrintsAsync($"{Requests} > /dev/null; swarmctl service events canary", text);
}
