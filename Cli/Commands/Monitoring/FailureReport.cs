using System.CommandLine;
using Grpc.Core;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Monitoring;

/// <summary><c>swarmctl doctor --failures</c>.</summary>
internal static class FailureReport
{
    public static async Task WriteAsync(GlobalOptions globals, ParseResult result, CancellationToken cancellationToken)
    {
        var client = new NodeMaintenance.NodeMaintenanceClient(globals.Connect(result));
        var forecast = await client.ForecastFailuresAsync(new(), cancellationToken: cancellationToken);
        if (globals.IsJson(result))
        {
            globals.WriteJson(forecast);
        }
        else
        {
            Write(forecast, globals.Output);
        }
    }

    public static void Write(FailureForecast forecast, TextWriter output)
    {
        foreach (var node in forecast.Nodes)
        {
            output.WriteLine($"If {node.NodeName} dies{(node.Costs.Count > 0 ? ":" : ", every service stays up.")}");
            foreach (var cost in node.Costs)
            {
                output.WriteLine($"  {cost.Text}");
                if (cost.Prevention.Length > 0)
                {
                    output.WriteLine($"    Prevention: {cost.Prevention}");
                }
            }
        }

        if (forecast.UncheckedHosts.Count > 0)
        {
            output.WriteLine($"Not checked: the DNS lookup of {string.Join(", ", forecast.UncheckedHosts)} has failed. "
                + "A site whose records lead to only one machine goes down with it.");
        }

        if (forecast.Omitted > 0)
        {
            output.WriteLine($"{forecast.Omitted} more nodes are left out.");
        }
    }
}
