using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>The steps of <c>aspire deploy</c> and <c>aspire destroy</c>, run by the app host in AspireApp.</summary>
public sealed class AspireDeployTests(SharedLab shared) : SharedLabTest(shared)
{
    private static readonly string AppHost = BuiltPrograms.Find("AspireApp", "AspireApp");

    [Fact]
    public async Task Application_IsDeployed_KeepsItsPassword_ReportsAFailedMigration_AndIsDestroyed()
    {
        await StartAsync();
        var first = await Client.ShellAsync(Step("deploy", migration: "true"));
        Assert.Matches(@"(?s)Would create.*Created secret.*/health on port 80 answers 404.*http://[\d.]+:8095", first);
        Assert.Empty(await TaskIdsAsync("notes_reset"));
        Assert.Equal("has run\n", await CtlAsync("run notes_reset"));
        var staging = await Client.ShellAsync($"{Step("deploy", migration: "true")} --environment Staging || true");
        Assert.Contains("belong to environment Production, not to Staging", staging);
        await ExportTelemetryAsync();
        await Client.UntilReachesAsync("h2:8095");
        var password = await PasswordAsync();
        Assert.Equal(22, password.Length);
        Assert.DoesNotContain(password, await CtlAsync("service ls --output json; cat aspire/compose.yaml"));
        var before = await TaskIdsAsync("notes_web");

        var output = await Client.ShellAsync($"{Step("deploy", migration: "false")} || true");
        Assert.Contains("swarmctl compose -f has failed", output);
        Assert.Contains("notes_password exists", output);
        Assert.Equal(before, await TaskIdsAsync("notes_web"));
        Assert.Equal(password, await PasswordAsync());

        await Client.ShellAsync($"{Step("destroy", migration: "true")} --yes true");
        Assert.Empty(await Swarm.ServicesAsync());
    }

    private static string Step(string name, string migration) =>
        $"MIGRATION={migration} {AppHost} --operation publish --step {name} --output-path $PWD/aspire";

    private async Task ExportTelemetryAsync()
    {
        // The collector prints each request.
        await Client.WriteAsync("collector.sh", """
            timeout 1 cat > /proc/1/fd/1
            printf 'HTTP/1.0 200 OK\r\n\r\n'
            """);
        await CtlAsync("service create --detach=false --name otlp --stop-grace-period 1s tiny "
            + "nc -ll -p 4318 -e sh -c \"$(cat collector.sh)\"");
        await CtlAsync("cluster update default --telemetry otlp:4318 --telemetry-key notes_password");
        await Client.UntilPrintsAsync(
            "swarmctl service update otlp -d --label-add at=$(date +%s); sleep 2; swarmctl service logs otlp",
            "(?s)(?=.*x-otlp-api-key)(?=.*UpdateService)(?=.*otlp: settings changed)");
        await CtlAsync("cluster update default --telemetry none; swarmctl service rm otlp");
    }

    private async Task<string> PasswordAsync() => (await CtlAsync("exec notes_web -- sh -c 'echo $PASSWORD'")).Trim();
}
