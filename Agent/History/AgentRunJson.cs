using System.Text.Json.Serialization;
using SwarmOrleans.Security;

namespace SwarmOrleans.Agent.History;

/// <summary>The format of the agent's last run.</summary>
[JsonSerializable(typeof(AgentRun))]
internal sealed partial class AgentRunJson : JsonSerializerContext
{
    public static AgentRunJson Strict { get; } = new(HintFile.StrictOptions());
}
