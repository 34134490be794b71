using SwarmOrleans.Lab.Engines;
using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.ComposeDifferential;
using SwarmOrleans.Tests.EndToEnd.Harness;
using State = SwarmOrleans.Contracts.UpdateStatus.Types.UpdateState;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>Each kind of protection over each protocol, while the swarm changes.</summary>
[Trait(Tier.Trait, Tier.Extended)]
public sealed class ProtectionTableTests : LabTest
{
    private static readonly Kind[] Kinds =
    [
        new("basic.internal", "basic-auth=users", "401"),
        new("forward.internal", "forward-auth=login.internal/auth", "401"),
        new("allow.internal", "allow=192.0.2.7", "403"),
    ];

    private static readonly string[] Credentials =
        ["Authorization: Basic YW5hOnNlY3JldA==", "X-Forwarded-For: 192.0.2.7"];

    // Debian's node loads these.
    private static readonly string[] Modules = ["acorn", "acorn-walk", "cjs-module-lexer", "undici"];

    private string Leaks => $"{Lab.Directory}/leaks";

    [Fact]
    public async Task NoRequestWithoutCredentials_ReachesTheApplication()
    {
        await ServeOpenlyAsync();

        await ProtectWithAsync("--env-add VERSION=2");
        await DuringAsync("a release", () => UntilAsync(State.Completed));

        await ProtectWithAsync("--env-add VERSION=broken");
        await DuringAsync("a release that is rolled back", () => UntilAsync(State.RollbackCompleted));

        await ProtectWithAsync("--env-add VERSION=3 --update-canary 50%");
        await DuringAsync("a canary", () => Hosts[0].UntilPrintsAsync("swarmctl route ls", "1 canary"));
        await Hosts[0].ShellAsync("swarmctl service update app -d --env-add VERSION=broken");
        await DuringAsync("a canary that is rolled back", () => UntilAsync(State.RollbackCompleted));

        await Hosts[0].Swarmd.Process.StopAsync();
        await DuringAsync("a proxy's restart without managers", async () =>
        {
            var pid = await Hosts[1].ShellAsync("cat /var/lib/swarmd/worker/proxy.pid");
            await Hosts[1].ShellAsync($"kill -9 {pid}");
            await Hosts[1].UntilPrintsAsync($"grep -vx {pid.Trim()} /var/lib/swarmd/worker/proxy.pid", "[0-9]");
        });
        await Hosts[0].Swarmd.StartAsync();
        await Swarm.UntilReadyAsync(Hosts);
        await RequireHonestAnswersAsync();
    }

    // Each host has a route that brings it a certificate.
    private static string Update(bool isProtected) => "swarmctl service update app -d " + string.Join(' ', Kinds.Select(
        kind => $"--route {kind.Host}:8080,plain-http{(isProtected ? $",{kind.Option}" : "")} "
            + $"--route {kind.Host}/tls,redirect=login.internal"));

    private async Task ServeOpenlyAsync()
    {
        var script = RouteClient.Script("guarded.js");
        var image = new LabImage("app")
        {
            Programs = ["busybox", "node"],
            Files = [script, .. Modules.Select(name => $"/usr/share/nodejs/{name}").Where(Directory.Exists)],
            Instructions = [$"CMD [\"/bin/node\", \"{script}\"]", "ENV LEAKS=/leaks"],
        };
        await StartAsync(new LabOptions { Hosts = 2, Images = [image] }, "node");
        await Hosts[0].ShellAsync($"""
            set -e
            touch {Leaks}
            swarmctl ingress enable --trusted-proxy {Client.Address}
            echo '{RouteClient.Ana}' | swarmctl secret create users
            swarmctl service create --name login --image app --route login.internal:8080 --constraint node.hostname==h0
            swarmctl service create --name app --image app --route basic.internal:8080 --constraint node.hostname==h0 \
              --mount type=bind,source={Leaks},target=/leaks --stop-grace-period 1s \
              --update-order start-first --update-monitor 3s --update-failure-action rollback
            """);
        await OpenAsync();
    }

    // It also shows that a request that gets through is recorded.
    private async Task OpenAsync()
    {
        await Hosts[0].ShellAsync(Update(isProtected: false));
        await Wait.UntilAsync("all routes are open", async () => (await RoundAsync()).All(a => a.IsReached));
        Assert.NotEmpty(await Hosts[0].ShellAsync($"cat {Leaks} && : > {Leaks}"));
    }

    private async Task ProtectWithAsync(string flags)
    {
        await OpenAsync();
        await Hosts[0].ShellAsync($"{Update(isProtected: true)} {flags}");
    }

    private async Task DuringAsync(string situation, Func<Task> change)
    {
        var answers = await RoundAsync();
        var changing = change();
        while (!changing.IsCompleted)
        {
            answers.AddRange(await RoundAsync());
            await Task.Delay(100, TestContext.Current.CancellationToken);
        }

        await changing;
        await Wait.UntilAsync("credentials pass", async () => (await RoundAsync(Credentials)).All(a => a.IsReached));
        var after = await RoundAsync();
        answers.AddRange(after);
        var counts = answers.CountBy(answer => answer.Text).Select(count => $"{count.Value} x {count.Key}");
        TestContext.Current.TestOutputHelper?.WriteLine($"{situation}: {string.Join(", ", counts)}");
        Assert.DoesNotContain(answers, answer => answer.IsReached);
        Assert.All(after, answer => Assert.Equal(answer.Kind.Refusal, answer.Text));
        Assert.Empty(await File.ReadAllTextAsync(Leaks, TestContext.Current.CancellationToken));
    }

    private async Task<List<Answer>> RoundAsync(params string[] headers)
    {
        var answers = new List<Answer>();
        var path = headers.Length == 0 ? "/anonymous" : "/";
        foreach (var host in Hosts)
        {
            using var client = new RouteClient(Client, host);
            foreach (var (kind, protocol) in Kinds.SelectMany(_ => RouteClient.Protocols, ValueTuple.Create))
            {
                answers.Add(new Answer(kind, protocol, await client.AskAsync(protocol, kind.Host + path, headers)));
            }
        }

        return answers;
    }

    private async Task RequireHonestAnswersAsync()
    {
        await OpenAsync();
        await Hosts[1].Swarmd.Process.KillAsync();
        Assert.Contains("proxy on h1 has not applied", await Hosts[0].ShellFailsAsync(Update(isProtected: true)));
        await Hosts[1].PowerOffAsync();
        var output = await Hosts[0].ShellAsync("swarmctl service update app -d --force 2>&1");
        Assert.Contains("proxy on h1 is unreachable", output);
    }

    private Task UntilAsync(State state) => Wait.UntilAsync(
        $"the update is {state}", async () => (await Swarm.ServiceAsync("app")).UpdateStatus?.State == state);

    private async Task UpgradeAsync(Host host)
    {
        var pid = await host.ShellAsync("cat /var/lib/swarmd/worker/proxy.pid");
        host.Swarmd.Program = BuiltPrograms.Swarmd;
        await host.Swarmd.RestartAsync();
        await host.UntilPrintsAsync($"test -e /proc/{pid.Trim()}/exe || echo exited", "exited");
        await Swarm.UntilReadyAsync(Hosts);
    }

    private sealed record Kind(string Host, string Option, string Refusal);

    private sealed record Answer(Kind Kind, string Protocol, string Text)
    {
        public bool IsReached => Text.Contains("reached", StringComparison.Ordinal);
    }
}
