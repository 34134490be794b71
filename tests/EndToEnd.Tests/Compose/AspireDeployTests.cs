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
        Assert.Matches(@"http://[\d.]+:8095", await Client.ShellAsync(Step("deploy", migration: "true")));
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

    private async Task<string> PasswordAsync() => (await CtlAsync("exec notes_web -- sh -c 'echo $PASSWORD'")).Trim();
}
