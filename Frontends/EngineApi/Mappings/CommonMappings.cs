using SwarmOrleans.Contracts;
using SwarmOrleans.EngineApi.Json;

namespace SwarmOrleans.EngineApi.Mappings;

/// <summary>Mappings shared by several object types.</summary>
internal static class CommonMappings
{
    private static readonly JsonMapping<ObjectVersion> Number = new JsonMapping<ObjectVersion>()
        .Unsigned("Index", v => v.Index, (v, n) => v.Index = n);

    private static readonly JsonMapping<NamedGenericResource> Named = new JsonMapping<NamedGenericResource>()
        .Text("Kind", r => r.Kind, (r, v) => r.Kind = v)
        .Text("Value", r => r.Value, (r, v) => r.Value = v);

    private static readonly JsonMapping<DiscreteGenericResource> Discrete = new JsonMapping<DiscreteGenericResource>()
        .Text("Kind", r => r.Kind, (r, v) => r.Kind = v)
        .Number("Value", r => r.Value, (r, v) => r.Value = v);

    public static JsonMapping<Driver> Driver { get; } = new JsonMapping<Driver>()
        .Text("Name", d => d.Name, (d, v) => d.Name = v)
        .Map("Options", d => d.Options);

    public static JsonMapping<Platform> Platform { get; } = new JsonMapping<Platform>()
        .Text("Architecture", p => p.Architecture, (p, v) => p.Architecture = v)
        .Text("OS", p => p.Os, (p, v) => p.Os = v);

    public static JsonMapping<GenericResource> GenericResource { get; } = new JsonMapping<GenericResource>()
        .Object("NamedResourceSpec", Named, r => r.NamedResourceSpec, (r, v) => r.NamedResourceSpec = v)
        .Object("DiscreteResourceSpec", Discrete, r => r.DiscreteResourceSpec, (r, v) => r.DiscreteResourceSpec = v);

    /// <summary>A version that is not set is an empty object.</summary>
    public static JsonMapping<T> Version<T>(this JsonMapping<T> mapping, string name, Func<T, ObjectVersion?> get)
        where T : class => mapping.Object(name, Number, value => get(value) ?? new ObjectVersion());

    /// <summary>The id, version and timestamps of a stored object.</summary>
    public static JsonMapping<T> Stored<T>(this JsonMapping<T> mapping, Func<T, string> id, Func<T, Meta?> meta)
        where T : class => mapping
        .Text("ID", id, always: true)
        .Version("Version", value => meta(value)?.Version)
        .Time("CreatedAt", value => meta(value)?.CreatedAt)
        .Time("UpdatedAt", value => meta(value)?.UpdatedAt);
}
