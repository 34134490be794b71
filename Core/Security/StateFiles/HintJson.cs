using System.Text.Json.Serialization;

namespace SwarmOrleans.Security;

/// <summary>The formats of what a node remembers of managers.</summary>
[JsonSerializable(typeof(JoinRecord))]
[JsonSerializable(typeof(KnownManager[]))]
internal sealed partial class HintJson : JsonSerializerContext
{
    public static HintJson Strict { get; } = new(HintFile.StrictOptions());
}
