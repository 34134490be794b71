using System.Text.Json.Serialization;
using SwarmOrleans.Security;

namespace SwarmOrleans.Daemon.Addressing;

/// <summary>The formats of what a node remembers of its address.</summary>
[JsonSerializable(typeof(AddressKeeper.Entry))]
[JsonSerializable(typeof(string))]
internal sealed partial class AddressJson : JsonSerializerContext
{
    public static AddressJson Strict { get; } = new(HintFile.StrictOptions());
}
