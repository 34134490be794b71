using System.CommandLine;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Contracts;
using Client = SwarmOrleans.Contracts.IngressControl.IngressControlClient;
using Source = SwarmOrleans.Contracts.RouteCertificate.Types.Source;

namespace SwarmOrleans.Cli.Commands.Routes;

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
            var (client, info) = await ReadAsync(globals, result, cancellationToken);
            var previous = info.Spec.Acme;
            var request = flags.RequestFor(result, info, globals.OpenInput);
            info = await UpdateAsync(globals, client, info, request, cancellationToken);
            foreach (var line in AcmeReport.LinesOf(previous, request, info).Concat(CertificateReport.LinesOf(info)))
            {
                await globals.Error.WriteLineAsync(line);
            }

            var count = 0;
            if (!result.GetValue(detach))
            {
                count = await WaitAsync(client, info.Spec, cancellationToken);
            }

            var nodes = count == 1 ? "1 node" : $"{count} nodes";
            var ports = $"{info.Spec.HttpPort} and {info.Spec.HttpsPort}";
            var text = count == 0 ? "enabled" : $"serving ports {ports} on {nodes}";
            if (count > 0 && info.Spec.Console is { } console && result.GetValue<string>("--console") is not null)
            {
                info = await ConsoleReport.WaitAsync(client, TimeProvider.System, cancellationToken);
                text += $"\nthe console is at {console.Url}; create a token with \"swarmctl access create NAME\"";
            }

            globals.WriteResult(result, info, text);
        });
        return command;
    }

    private static async Task<IngressInfo> UpdateAsync(
        GlobalOptions globals,
        Client client,
        IngressInfo stored,
        UpdateIngressRequest request,
        CancellationToken cancellationToken)
    {
        if (!CertificateReport.DropsAny(stored, request))
        {
            return await client.UpdateIngressAsync(request, cancellationToken: cancellationToken);
        }

        var before = await client.ListRoutesAsync(new ListRoutesRequest(), cancellationToken: cancellationToken);
        var updated = await client.UpdateIngressAsync(request, cancellationToken: cancellationToken);
        var after = await client.ListRoutesAsync(new ListRoutesRequest(), cancellationToken: cancellationToken);
        StackReport.Warn(globals, CertificateReport.WarningsOf(before, after));
        return updated;
    }

    private static Command Disable(GlobalOptions globals)
    {
        var command = new Command("disable", "Stop the proxy on all nodes; settings, routes and certificates stay");
        command.SetAction(async (result, cancellationToken) =>
        {
            var (client, info) = await ReadAsync(globals, result, cancellationToken);
            if (info.Spec.Enabled)
            {
                var spec = new IngressSpec(info.Spec) { Enabled = false };
                var request = new UpdateIngressRequest { Spec = spec, SpecVersion = info.SpecVersion };
                info = await client.UpdateIngressAsync(request, cancellationToken: cancellationToken);
            }

            globals.WriteResult(result, info, "disabled");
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
                .Add("PROXY protocol from", string.Join(", ", spec.ProxyProtocolFrom))
                .Add("Default SNI", spec.DefaultSni)
                .Add("Console", ConsoleReport.Describe(info))
                .Add("ACME directory", spec.Acme?.Directory).Add("ACME email", spec.Acme?.Email)
                .Add("ACME EAB key id", spec.Acme?.EabKeyId)
                .Add("Certificates", string.Join(", ", spec.CertificateSecrets))
                .Add("Access log", spec.DisableAccessLog ? "false" : "true");
            foreach (var kept in info.ReplacedCertificates)
            {
                summary.Add("Replaced", CertificateReport.Describe(kept));
            }

            foreach (var former in info.FormerCertificates)
            {
                summary.Add("Former CA", AcmeReport.Describe(former));
            }

            foreach (var proxy in proxies.Proxies)
            {
                summary.Add("Proxy", $"{proxy.Hostname}: {ProblemOf(proxy, spec) ?? "serving"}");
            }

            summary.WriteTo(globals.Output);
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

    // Each poll waits for a proxy that is starting. Returns the number of proxies.
    private static async Task<int> WaitAsync(Client client, IngressSpec spec, CancellationToken cancellationToken)
    {
        for (var poll = 1; ; poll++)
        {
            var proxies = (await client.ListProxiesAsync(new ListProxiesRequest(), cancellationToken: cancellationToken)).Proxies;
            var problems = proxies.Where(p => ProblemOf(p, spec) is not null)
                .Select(p => $"{p.Hostname}: {ProblemOf(p, spec)}").ToList();

            // The only node of a new swarm may not have connected yet.
            var awaitsNode = proxies.Count == 0 && spec.Constraints.Count == 0 && poll < Polls;
            if (problems.Count == 0 && !awaitsNode)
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

    private static string? ProblemOf(ProxyStatus proxy, IngressSpec spec)
    {
        if (proxy.Settings is not { } actual)
        {
            return proxy.Problem;
        }

        var hasEdge = actual.ProxyProtocolFrom.Equals(spec.ProxyProtocolFrom) && actual.DefaultSni == spec.DefaultSni;
        var hasPorts = actual.HttpPort == spec.HttpPort
            && actual.HttpsPort == spec.HttpsPort
            && actual.ListenAddress == spec.ListenAddress;
        var hasLogSetting = actual.DisableAccessLog == spec.DisableAccessLog;
        var isCurrent = hasPorts && hasEdge && hasLogSetting && actual.TrustedProxies.Equals(spec.TrustedProxies);
        return isCurrent ? null : "it has the previous settings";
    }
}
