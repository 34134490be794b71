using System.Text.Json;
using SwarmOrleans.Contracts;
using SwarmOrleans.EngineApi.Json;

namespace SwarmOrleans.EngineApi.Mappings;

/// <summary>Mounts.</summary>
internal static class MountMappings
{
    private static readonly EnumNames<Mount.Types.Type> Types = new(
        word => $"invalid MountType: \"{word}\"",
        (Contracts.Mount.Types.Type.Bind, "bind"),
        (Contracts.Mount.Types.Type.Volume, "volume"),
        (Contracts.Mount.Types.Type.Tmpfs, "tmpfs"),
        (Contracts.Mount.Types.Type.Npipe, "npipe"),
        (Contracts.Mount.Types.Type.Cluster, "cluster"));

    private static readonly EnumNames<Mount.Types.BindOptions.Types.Propagation> Propagations = new(
        word => $"invalid MountPropagation: \"{word}\"",
        (Contracts.Mount.Types.BindOptions.Types.Propagation.Rprivate, "rprivate"),
        (Contracts.Mount.Types.BindOptions.Types.Propagation.Private, "private"),
        (Contracts.Mount.Types.BindOptions.Types.Propagation.Rshared, "rshared"),
        (Contracts.Mount.Types.BindOptions.Types.Propagation.Shared, "shared"),
        (Contracts.Mount.Types.BindOptions.Types.Propagation.Rslave, "rslave"),
        (Contracts.Mount.Types.BindOptions.Types.Propagation.Slave, "slave"));

    private static readonly JsonMapping<Mount.Types.BindOptions> BindOptions = new JsonMapping<Mount.Types.BindOptions>()
        .Word("Propagation", Propagations, b => b.Propagation, (b, v) => b.Propagation = v)
        .Flag("NonRecursive", b => b.Nonrecursive, (b, v) => b.Nonrecursive = v)
        .Flag("CreateMountpoint", b => b.Createmountpoint, (b, v) => b.Createmountpoint = v)
        .Flag("ReadOnlyNonRecursive", b => b.Readonlynonrecursive, (b, v) => b.Readonlynonrecursive = v)
        .Flag("ReadOnlyForceRecursive", b => b.Readonlyforcerecursive, (b, v) => b.Readonlyforcerecursive = v);

    private static readonly JsonMapping<Mount.Types.VolumeOptions> VolumeOptions = new JsonMapping<Mount.Types.VolumeOptions>()
        .Flag("NoCopy", v => v.Nocopy, (o, v) => o.Nocopy = v)
        .Map("Labels", v => v.Labels)
        .Text("Subpath", v => v.Subpath, (o, v) => o.Subpath = v)
        .Object("DriverConfig", CommonMappings.Driver, v => v.DriverConfig, (o, v) => o.DriverConfig = v);

    // The swarm keeps the options as the JSON text of lists of words.
    private static readonly JsonMapping<Mount.Types.TmpfsOptions> TmpfsOptions = new JsonMapping<Mount.Types.TmpfsOptions>()
        .Number("SizeBytes", t => t.SizeBytes, (t, v) => t.SizeBytes = v)
        .Unsigned("Mode", t => t.Mode, (t, v) => t.Mode = checked((uint)Math.Min(v, uint.MaxValue)))
        .Add(
            "Options",
            (json, name, t, _) =>
            {
                if (t.Options.Length > 0 && t.Options != "null")
                {
                    json.WritePropertyName(name);
                    json.WriteRawValue(TmpfsJson(t.Options));
                }
            },
            (json, t, _) => t.Options = TmpfsWords(json)).Since(46);

    public static JsonMapping<Mount> Mount { get; } = new JsonMapping<Mount>()
        .Word("Type", Types, m => m.Type, (m, v) => m.Type = v)
        .Text("Source", m => m.Source, (m, v) => m.Source = v)
        .Text("Target", m => m.Target, (m, v) => m.Target = v)
        .Flag("ReadOnly", m => m.Readonly, (m, v) => m.Readonly = v)
        .Object("BindOptions", BindOptions, m => m.BindOptions, (m, v) => m.BindOptions = v)
        .Object("VolumeOptions", VolumeOptions, m => m.VolumeOptions, (m, v) => m.VolumeOptions = v)
        .Object("TmpfsOptions", TmpfsOptions, m => m.TmpfsOptions, (m, v) => m.TmpfsOptions = v);

    // Earlier releases of swarmctl stored "exec,noexec" instead of JSON.
    private static string TmpfsJson(string options) =>
        options.StartsWith('[') ? options : JsonSerializer.Serialize(
            [.. options.Split(',').Select(option => option.Split('=', 2))], PlainJson.Default.StringArrayArray);

    private static string TmpfsWords(JsonElement json)
    {
        foreach (var _ in JsonValues.Items(json, option => JsonValues.Items(option, JsonValues.Text).ToList()))
        {
            // Reading them is the check.
        }

        return json.GetRawText();
    }
}
