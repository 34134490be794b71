using SwarmOrleans.Contracts;
using SwarmOrleans.EngineApi.Json;

namespace SwarmOrleans.EngineApi.Mappings;

/// <summary>Secrets and configs. A secret's content is read and never written.</summary>
internal static class PayloadMappings
{
    public static JsonMapping<SecretSpec> SecretSpec { get; } = new JsonMapping<SecretSpec>()
        .Text("Name", s => s.Annotations?.Name ?? "", (s, v) => s.Annotations.Name = v)
        .Map("Labels", s => s.Annotations?.Labels, always: true)
        .Add("Data", null, (json, s, _) => s.Data = Google.Protobuf.ByteString.CopyFrom(JsonValues.Bytes(json)))
        .Object("Driver", CommonMappings.Driver, s => s.Driver, (s, v) => s.Driver = v)
        .Object("Templating", CommonMappings.Driver, s => s.Templating, (s, v) => s.Templating = v).Since(37);

    public static JsonMapping<ConfigSpec> ConfigSpec { get; } = new JsonMapping<ConfigSpec>()
        .Text("Name", c => c.Annotations?.Name ?? "", (c, v) => c.Annotations.Name = v)
        .Map("Labels", c => c.Annotations?.Labels, always: true)
        .Bytes("Data", c => c.Data, (c, v) => c.Data = v)
        .Object("Templating", CommonMappings.Driver, c => c.Templating, (c, v) => c.Templating = v).Since(37);

    public static JsonMapping<Secret> Secret { get; } = new JsonMapping<Secret>()
        .Stored(s => s.Id, s => s.Meta)
        .Object("Spec", SecretSpec, s => s.Spec);

    public static JsonMapping<Config> Config { get; } = new JsonMapping<Config>()
        .Stored(c => c.Id, c => c.Meta)
        .Object("Spec", ConfigSpec, c => c.Spec);
}
