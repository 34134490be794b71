using System.CommandLine;
using System.Globalization;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Clusters;

/// <summary>The flags of <c>cluster update</c> for the nodes' telemetry.</summary>
internal sealed class TelemetryFlags(GlobalOptions globals)
{
    private readonly Option<string?> _target = new("--telemetry")
    {
        Description = "SERVICE:PORT that gets all nodes' traces, metrics and events by OTLP over HTTP, or none",
    };

    private readonly Option<string?> _key = new("--telemetry-key") { Description = "secret with its API key" };

    public static string? Describe(TelemetryTarget? target) =>
        target is null ? null : $"{target.Service}:{target.Port}, with the key in {target.KeySecret}";

    public void AddTo(Command command)
    {
        command.Add(_target);
        command.Add(_key);
    }

    public async Task ApplyAsync(ParseResult result, ClusterSpec spec, CancellationToken cancellationToken)
    {
        var text = result.GetValue(_target);
        var key = result.GetValue(_key);
        if (key is null && text is null or "none")
        {
            spec.Telemetry = text is null ? spec.Telemetry : null;
            return;
        }

        var target = text is null ? spec.Telemetry : Parse(text);
        key ??= spec.Telemetry?.KeySecret;
        if (target is null || key is null)
        {
            throw new CommandException("--telemetry and --telemetry-key: both are needed");
        }

        target.KeySecret = key;
        var relay = new TelemetryRelay.TelemetryRelayClient(globals.Connect(result));
        await relay.TryTelemetryAsync(target, cancellationToken: cancellationToken);
        spec.Telemetry = target;
        StackReport.Warn(
            globals, [$"this reveals all stacks to everyone who can log in to {target.Service} or deploy it"]);
    }

    private static TelemetryTarget Parse(string text)
    {
        if (text.Split(':') is not [var service, var number]
            || !ushort.TryParse(number, CultureInfo.InvariantCulture, out var port))
        {
            throw new CommandException($"--telemetry: \"{text}\" must be SERVICE:PORT, or none without a key");
        }

        return new TelemetryTarget { Service = service, Port = port };
    }
}
