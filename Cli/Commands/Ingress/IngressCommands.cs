using System.CommandLine;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Contracts;
using Client = SwarmOrleans.Contracts.IngressControl.IngressControlClient;

namespace SwarmOrleans.Cli.Commands;

/// <summary><c>swarmctl ingress</c>: the settings of the proxy that serves routes.</summary>
internal static class IngressCommands
{
    private const int Polls = 6;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    public static Command Create(GlobalOptions globals) =>
        new("ingress", "Manage the HTTP and HTTPS proxy that serves routes") { Enable(globals), Disable(globals), Inspect(globals), Ca(globals) };

    private static Command Enable(GlobalOptions globals)
    {
        var detach = new Option<bool>("--detach", "-d") { Description = "do not wait for the proxies" };
        var command = new Command("enable", "Start the proxy, or change its settings") { detach };
        var flags = new IngressFlags(command);
        command.SetAction(async (result, cancellationToken) =>
        {
            await CapabilityCheck.RequireAsync(globals.Client(result), [NodeCapabilities.Routes], cancellationToken);
            var (client, info) = await ReadAsync(globals, result, cancellationToken);
            flags.Apply(result, info.Spec);
            info = await WriteAsync(client, info, isEnabled: true, cancellationToken);
            var count = result.GetValue(detach) ? 0 : await WaitAsync(client, info.Spec, cancellationToken);
            globals.WriteResult(result, info, count == 0 ? "enabled" : $"serving ports {info.Spec.HttpPort} and {info.Spec.HttpsPort} on {count} node{(count == 1 ? "" : "s")}");
        });
        return command;
    }

    private static Command Disable(GlobalOptions globals)
    {
        var command = new Command("disable", "Stop the proxy on all nodes; settings, routes and certificates stay");
        command.SetAction(async (result, cancellationToken) =>
        {
            var (client, info) = await ReadAsync(globals, result, cancellationToken);
            globals.WriteResult(result, info.Spec.Enabled ? await WriteAsync(client, info, isEnabled: false, cancellationToken) : info, "disabled");
        });
        return command;
    }

    private static Command Inspect(GlobalOptions globals)
    {
        var command = new Command("inspect", "Show the settings and the state of each node's proxy");
        command.SetAction(async (result, cancellationToken) =>
        {
            var (client, info) = await ReadAsync(globals, result, cancellationToken);
            var (spec, proxies) = (info.Spec, await client.ListProxiesAsync(new ListProxiesRequest(), cancellationToken: cancellationToken));
            if (globals.IsJson(result))
            {
                globals.WriteJson(info, proxies);
                return;
            }

            var summary = new Summary().Add("Enabled", spec.Enabled ? "true" : "false").Add("HTTP port", $"{spec.HttpPort}").Add("HTTPS port", $"{spec.HttpsPort}")
                .Add("Listen address", spec.ListenAddress).Add("Constraints", string.Join(", ", spec.Constraints)).Add("Trusted proxies", string.Join(", ", spec.TrustedProxies))
                .Add("ACME directory", spec.Acme?.Directory).Add("ACME email", spec.Acme?.Email).Add("Certificates", string.Join(", ", spec.CertificateSecrets));
            proxies.Proxies.Aggregate(summary, (s, p) => s.Add("Proxy", $"{p.Hostname}: {ProblemOf(p, spec) ?? "serving"}")).WriteTo(globals.Output);
        });
        return command;
    }

    private static Command Ca(GlobalOptions globals)
    {
        var command = new Command("ca", "Print the root certificate for .localhost and .internal names");
        command.SetAction(async (result, cancellationToken) =>
        {
            var (_, info) = await ReadAsync(globals, result, cancellationToken);
            globals.WriteResult(result, info, info.LocalCaCertificate is { Length: > 0 } pem ? pem : throw new CommandException("there is no local CA yet: run swarmctl ingress enable"));
        });
        return command;
    }

    private static async Task<(Client Client, IngressInfo Info)> ReadAsync(GlobalOptions globals, ParseResult result, CancellationToken cancellationToken)
    {
        var client = new Client(globals.Connect(result));
        return (client, await client.GetIngressAsync(new GetIngressRequest(), cancellationToken: cancellationToken));
    }

    private static Task<IngressInfo> WriteAsync(Client client, IngressInfo info, bool isEnabled, CancellationToken cancellationToken) => client.UpdateIngressAsync(
        new UpdateIngressRequest { Spec = new IngressSpec(info.Spec) { Enabled = isEnabled }, SpecVersion = info.SpecVersion }, cancellationToken: cancellationToken).ResponseAsync;

    // Each poll waits for a proxy that is starting. Returns the number of proxies.
    private static async Task<int> WaitAsync(Client client, IngressSpec spec, CancellationToken cancellationToken)
    {
        for (var poll = 1; ; poll++)
        {
            var proxies = (await client.ListProxiesAsync(new ListProxiesRequest(), cancellationToken: cancellationToken)).Proxies;
            var problems = proxies.Where(p => ProblemOf(p, spec) is not null).Select(p => $"{p.Hostname}: {ProblemOf(p, spec)}").ToList();
            if (problems.Count == 0)
            {
                return proxies.Count > 0 ? proxies.Count : throw new CommandException("the settings are saved, but no node that is up matches the constraints");
            }

            if (poll == Polls)
            {
                throw new CommandException($"the settings are saved, but {problems.Count} of {proxies.Count} proxies do not serve yet: {string.Join("; ", problems.Take(5))}");
            }

            await Task.Delay(PollInterval, TimeProvider.System, cancellationToken);
        }
    }

    private static string? ProblemOf(ProxyStatus proxy, IngressSpec spec) => proxy.Settings is not { } actual ? proxy.Problem
        : (actual.HttpPort, actual.HttpsPort, actual.ListenAddress) == (spec.HttpPort, spec.HttpsPort, spec.ListenAddress) && actual.TrustedProxies.Equals(spec.TrustedProxies) ? null
        : "it has the previous settings";
}
