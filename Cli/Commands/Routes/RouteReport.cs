using System.CommandLine;
using Grpc.Core;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Contracts;
using Client = SwarmOrleans.Contracts.IngressControl.IngressControlClient;
using Source = SwarmOrleans.Contracts.RouteCertificate.Types.Source;

namespace SwarmOrleans.Cli.Commands.Routes;

/// <summary>Prints the URLs of a deployment's routes, and the state of their certificates.</summary>
internal sealed class RouteReport(GlobalOptions globals, ParseResult result)
{
    /// <param name="status">The route.</param>
    /// <param name="proxy">Null if the user may not read the proxy's settings.</param>
    public static string Line(RouteStatus status, IngressSpec? proxy)
    {
        var route = status.Route;
        var url = RouteUrls.Of(route, proxy);
        var certificate = status.Certificate is null ? "" : $" ({StateOf(status.Certificate)})";
        var destination = route.IsForwarded ? $"Route to {status.ServiceName}" : $"Redirect to {route.Redirect}";
        return $"{destination}: {url}{certificate}";
    }

    /// <summary>The deployment has succeeded, so a failure here is only a warning.</summary>
    public async Task WriteAsync(TextWriter output, DeployStackResponse response, CancellationToken cancellationToken)
    {
        var routed = StackPlans.ServicesOf(response).Where(change => change.NewSpec?.Routes.Count > 0);
        var ids = routed.Select(change => change.Id).ToHashSet(StringComparer.Ordinal);
        if (ids.Count == 0)
        {
            return;
        }

        try
        {
            var client = new Client(globals.Connect(result));
            var list = await client.ListRoutesAsync(new ListRoutesRequest(), cancellationToken: cancellationToken);
            if (!list.IngressEnabled)
            {
                StackReport.Warn(globals, ["routes are not served until you run \"swarmctl ingress enable\""]);
                return;
            }

            var proxy = await ServiceAddresses.FindProxyAsync(client, cancellationToken);
            var routes = list.Routes.Where(route => ids.Contains(route.ServiceId)).ToList();
            foreach (var route in routes)
            {
                // A terminal hears only of a certificate that may need attention.
                var isRoutine = route.Certificate is { Source: Source.Acme, NotAfter: not null, LastError: "" };
                var shown = isRoutine && globals.Live.IsOn ? new RouteStatus(route) { Certificate = null } : route;
                await output.WriteLineAsync(Line(shown, proxy));
            }

            if (response.Release is { JudgesRequests: false } release)
            {
                var warnings = await FailedRequests.FindAsync(
                    globals.Connect(result), release, routes, TimeProvider.System, cancellationToken);
                StackReport.Warn(globals, warnings);
            }
        }
        catch (RpcException e)
        {
            StackReport.Warn(globals, [$"cannot list the routes: {globals.Manager.Describe(e)}"]);
        }
    }

    /// <summary>The URLs that lead to a service's tasks now. The final report names the others.</summary>
    public async Task<List<string>> FindUrlsAsync(Service service, CancellationToken cancellationToken)
    {
        try
        {
            var client = new Client(globals.Connect(result));
            var list = await client.ListRoutesAsync(new ListRoutesRequest(), cancellationToken: cancellationToken);
            if (!list.IngressEnabled)
            {
                return [];
            }

            var proxy = await ServiceAddresses.FindProxyAsync(client, cancellationToken);
            var served = list.Routes.Where(status => status.ServiceId == service.Id && IsServed(status));
            return [.. served.Select(status => RouteUrls.Of(status.Route, proxy))];
        }
        catch (RpcException) when (!cancellationToken.IsCancellationRequested)
        {
            return [];
        }
    }

    private static bool IsServed(RouteStatus status) =>
        status is { Backends.Count: > 0, Problems.Count: 0, IsInMaintenance: false }
        && status.Certificate is null or { NotAfter: not null };

    private static string StateOf(RouteCertificate certificate)
    {
        var until = $"valid until {Text.Time(certificate.NotAfter)}";
        var state = certificate switch
        {
            { Source: Source.None } => "no certificate",
            { NotAfter: null } => "certificate pending",
            { Source: Source.Acme } => $"ACME certificate, {until}",
            { Source: Source.LocalCa } => $"certificate of the local CA, {until}",
            _ => $"certificate from a secret, {until}",
        };
        return certificate.LastError.Length > 0 ? $"{state}; {certificate.LastError}" : state;
    }
}
