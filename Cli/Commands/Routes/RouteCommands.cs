using System.CommandLine;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Contracts;
using Client = SwarmOrleans.Contracts.IngressControl.IngressControlClient;
using RouteGrammar = SwarmOrleans.Compose.Grammars.Routes;
using Source = SwarmOrleans.Contracts.RouteCertificate.Types.Source;

namespace SwarmOrleans.Cli.Commands.Routes;

/// <summary><c>swarmctl route</c>: the routes of all services.</summary>
internal static class RouteCommands
{
    public static Command Create(GlobalOptions globals) => new("route", "Show HTTP routes, their certificates and requests")
    {
        List(globals),
        new RouteLogsCommand(globals).Create(),
        Retry(globals),
    };

    private static Command List(GlobalOptions globals) => ListCommand.Create<RouteStatus>(
        globals,
        "routes",
        new TextTable("Route", "Service", "Backends", "Certificate", "Expires", "Error") { Optional = ["Expires"] },
        async (result, cancellationToken) =>
        {
            var list = await new Client(globals.Connect(result)).ListRoutesAsync(new ListRoutesRequest(), cancellationToken: cancellationToken);
            if (list is { IngressEnabled: false, Routes.Count: > 0 })
            {
                globals.Error.WriteLine("warning: routes are not served until you run swarmctl ingress enable");
            }

            return list.Routes;
        },
        r => r.Route.Name,
        r => [RouteGrammar.Format(r.Route), r.ServiceName, BackendsOf(r), SourceOf(r.Certificate), Text.Time(r.Certificate?.NotAfter), ErrorOf(r)]);

    private static Command Retry(GlobalOptions globals) =>
        BatchCommand.Command(globals, "retry", "Retry failed certificate orders as soon as rate limits allow", "HOST", async (result, host, cancellationToken) =>
        {
            var request = new RetryCertificateRequest { Host = host.ToLowerInvariant() };
            var certificate = await new Client(globals.Connect(result)).RetryCertificateAsync(request, cancellationToken: cancellationToken);
            var when = certificate.RetryAt?.ToDateTimeOffset() > TimeProvider.System.GetUtcNow() ? $"at {Text.Time(certificate.RetryAt)}" : "now";
            globals.WriteResult(result, certificate, $"{host}: retrying {when}");
        });

    private static string BackendsOf(RouteStatus route)
    {
        if (!route.Route.IsForwarded)
        {
            return "-";
        }

        var canaries = route.Backends.Count(backend => backend.IsCanary);
        return canaries > 0 ? $"{route.Backends.Count} ({canaries} canary)" : $"{route.Backends.Count}";
    }

    private static string SourceOf(RouteCertificate? certificate) => certificate switch
    {
        null => "",
        { Source: Source.None } => "none",
        { NotAfter: null } => "pending",
        { Source: Source.Acme } => "ACME",
        { Source: Source.LocalCa } => "local CA",
        _ => "secret",
    };

    private static string ErrorOf(RouteStatus route) =>
        string.Join("; ", route.Problems.Append(ErrorOf(route.Certificate)).Where(text => text.Length > 0));

    private static string ErrorOf(RouteCertificate? certificate) => certificate?.LastError + (certificate?.RetryAt is { } retry ? $" (retry at {Text.Time(retry)})" : "");
}
