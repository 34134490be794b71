using SwarmOrleans.Contracts;
using SwarmOrleans.EngineApi.Json;

namespace SwarmOrleans.EngineApi.Shapes;

/// <summary>Mappings shared by several object types.</summary>
internal static class CommonShapes
{
    private static readonly JsonShape<ObjectVersion> Number = new JsonShape<ObjectVersion>()
        .Unsigned("Index", v => v.Index, (v, n) => v.Index = n);

    private static readonly JsonShape<NamedGenericResource> Named = new JsonShape<NamedGenericResource>()
        .Text("Kind", r => r.Kind, (r, v) => r.Kind = v)
        .Text("Value", r => r.Value, (r, v) => r.Value = v);

    private static readonly JsonShape<DiscreteGenericResource> Discrete = new JsonShape<DiscreteGenericResource>()
        .Text("Kind", r => r.Kind, (r, v) => r.Kind = v)
        .Number("Value", r => r.Value, (r, v) => r.Value = v);

    public static JsonShape<Driver> Driver { get; } = new JsonShape<Driver>()
        .Text("Name", d => d.Name, (d, v) => d.Name = v)
        .Map("Options", d => d.Options);

    public static JsonShape<Platform> Platform { get; } = new JsonShape<Platform>()
        .Text("Architecture", p => p.Architecture, (p, v) => p.Architecture = v)
        .Text("OS", p => p.Os, (p, v) => p.Os = v);

    public static JsonShape<GenericResource> GenericResource { get; } = new JsonShape<GenericResource>()
        .Object("NamedResourceSpec", Named, r => r.NamedResourceSpec, (r, v) => r.NamedResourceSpec = v)
        .Object("DiscreteResourceSpec", Discrete, r => r.DiscreteResourceSpec, (r, v) => r.DiscreteResourceSpec = v);

    /// <summary>A version that is not set is an empty object.</summary>
    public static JsonShape<T> Version<T>(this JsonShape<T> shape, string name, Func<T, ObjectVersion?> get)
        where T : class => shape.Object(name, Number, value => get(value) ?? new ObjectVersion());

    /// <summary>The id, version and timestamps of a stored object.</summary>
    public static JsonShape<T> Stored<T>(this JsonShape<T> shape, Func<T, string> id, Func<T, Meta?> meta)
        where T : class => shape
        .Text("ID", id, always: true)
        .Version("Version", value => meta(value)?.Version)
        .Time("CreatedAt", value => meta(value)?.CreatedAt)
        .Time("UpdatedAt", value => meta(value)?.UpdatedAt);
}
