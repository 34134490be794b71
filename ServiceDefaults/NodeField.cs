using OpenTelemetry;
using OpenTelemetry.Logs;

namespace SwarmOrleans.ServiceDefaults;

/// <summary>Gives each line of the log the node that it is about: the one that writes it, unless it names another.</summary>
internal sealed class NodeField : BaseProcessor<LogRecord>
{
    private const string Key = "NodeId";

    /// <inheritdoc />
    public override void OnEnd(LogRecord data)
    {
        var fields = data.Attributes ?? [];
        if (Telemetry.NodeId is { } id && !fields.Any(f => f.Key == Key))
        {
            data.Attributes = [.. fields, new(Key, id)];
        }
    }
}
