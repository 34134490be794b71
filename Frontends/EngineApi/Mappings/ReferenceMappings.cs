using SwarmOrleans.Contracts;
using SwarmOrleans.EngineApi.Http;
using SwarmOrleans.EngineApi.Json;

namespace SwarmOrleans.EngineApi.Mappings;

/// <summary>Secrets and configs as a container uses them.</summary>
internal static class ReferenceMappings
{
    private static readonly JsonMapping<FileTarget> File = new JsonMapping<FileTarget>()
        .Text("Name", f => f.Name, (f, v) => f.Name = v, always: true)
        .Text("UID", f => f.Uid, (f, v) => f.Uid = v, always: true)
        .Text("GID", f => f.Gid, (f, v) => f.Gid = v, always: true)
        .Unsigned("Mode", f => f.Mode, (f, v) => f.Mode = checked((uint)Math.Min(v, uint.MaxValue)), always: true);

    private static readonly JsonMapping<RuntimeTarget> Runtime = new();

    public static JsonMapping<SecretReference> Secret { get; } = new JsonMapping<SecretReference>()
        .Object("File", File, s => s.File, (s, v) => s.File = v)
        .Text("SecretID", s => s.SecretId, (s, v) => s.SecretId = v, always: true)
        .Text("SecretName", s => s.SecretName, (s, v) => s.SecretName = v, always: true);

    public static JsonMapping<ConfigReference> Config { get; } = new JsonMapping<ConfigReference>()
        .Object("File", File, c => c.File, (c, v) => SetTarget(c, () => c.File = v))
        .Object("Runtime", Runtime, c => c.Runtime, (c, v) => SetTarget(c, () => c.Runtime = v)).Since(40)
        .Text("ConfigID", c => c.ConfigId, (c, v) => c.ConfigId = v, always: true)
        .Text("ConfigName", c => c.ConfigName, (c, v) => c.ConfigName = v, always: true);

    private static void SetTarget(ConfigReference config, Action set)
    {
        if (config.TargetCase != ConfigReference.TargetOneofCase.None)
        {
            throw ApiException.BadRequest("invalid Config: cannot specify both File and Runtime");
        }

        set();
    }
}
