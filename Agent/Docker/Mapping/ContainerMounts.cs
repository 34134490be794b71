using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using Docker.DotNet.Models;
using SwarmOrleans.Agent.Abstractions;
using ContainerSpec = SwarmOrleans.Contracts.ContainerSpec;
using Mount = Docker.DotNet.Models.Mount;
using MountType = SwarmOrleans.Contracts.Mount.Types.Type;
using Version = System.Version;

namespace SwarmOrleans.Agent.Docker;

/// <summary>Maps a spec's mounts, secrets and configs to the engine's mounts.</summary>
internal static partial class ContainerMounts
{
    private static readonly Version SubpathApi = new(1, 45);
    private static readonly Version RecursiveApi = new(1, 44);
    private static readonly Version CreateMountpointApi = new(1, 42);

    /// <exception cref="TaskException">The engine is too old for a mount, or options of one cannot be read.</exception>
    public static void Add(HostConfig config, ContainerSpec spec, ITaskFiles files, EngineTraits engine)
    {
        config.Mounts = [];
        config.Binds = [];

        // Engines before 26 know further options of file systems in memory in this form only.
        config.Tmpfs = new Dictionary<string, string>();
        foreach (var mount in spec.Mounts)
        {
            if (mount.Type == MountType.Tmpfs && OptionsOf(mount) is { Count: > 0 } options && config.Tmpfs.TryAdd(mount.Target, TmpfsText(mount, options)))
            {
                continue;
            }

            // Older engines create a missing source only for mounts in this form.
            if (engine.Api < CreateMountpointApi && mount.BindOptions is { Createmountpoint: true, Nonrecursive: false, Readonlyforcerecursive: false } bind
                && !$"{mount.Source}{mount.Target}".Contains(':', StringComparison.Ordinal))
            {
                config.Binds.Add($"{mount.Source}:{mount.Target}:{(mount.Readonly ? "ro" : "rw")}{(PropagationOf(bind) is { } propagation ? $",{propagation}" : "")}");
                continue;
            }

            // A block volume: a bind mount would lack the device cgroup rule.
            if (mount.Type == MountType.Cluster)
            {
                var device = new global::Docker.DotNet.Models.DeviceMapping { PathOnHost = mount.Source, PathInContainer = mount.Target, CgroupPermissions = mount.Readonly ? "r" : "rw" };
                config.Devices = [.. config.Devices ?? [], device];
                continue;
            }

            config.Mounts.Add(Map(mount, engine));
        }

        foreach (var file in files.Secrets.Concat(files.Configs).Concat(files.Shipped))
        {
            if (engine.HasSelinux)
            {
                // Z gives a file the label of the one container that reads it; mounts of the other form cannot ask for that.
                config.Binds.Add($"{file.Path}:{file.Target}:ro,Z");
            }
            else
            {
                config.Mounts.Add(new Mount { Type = "bind", Source = file.Path, Target = file.Target, ReadOnly = true });
            }
        }
    }

    private static Mount Map(Contracts.Mount mount, EngineTraits engine) => new()
    {
        Type = mount.Type.ToString().ToLowerInvariant(),
        Source = mount.Source.Length > 0 ? mount.Source : null,
        Target = mount.Target,
        ReadOnly = mount.Readonly,
        Consistency = mount.Consistency == Contracts.Mount.Types.Consistency.Default ? null : mount.Consistency.ToString().ToLowerInvariant(),
        TmpfsOptions = mount.TmpfsOptions is { } tmpfs ? new TmpfsOptions { SizeBytes = tmpfs.SizeBytes, Mode = tmpfs.Mode } : null,
        BindOptions = mount.BindOptions is { } bind ? Map(bind, engine, mount.Target) : null,
        VolumeOptions = mount.VolumeOptions is { } volume ? Map(volume, engine, mount.Target) : null,
    };

    private static BindOptions Map(Contracts.Mount.Types.BindOptions options, EngineTraits engine, string target)
    {
        engine.Require(RecursiveApi, options.Readonlyforcerecursive, $"mount {target}: bind-recursive=readonly");
        return new BindOptions
        {
            Propagation = PropagationOf(options),
            NonRecursive = options.Nonrecursive,
            CreateMountpoint = options.Createmountpoint,
            ReadOnlyNonRecursive = options.Readonlynonrecursive,
            ReadOnlyForceRecursive = options.Readonlyforcerecursive,
        };
    }

    // Compose's short syntax names none. The engine's default is rprivate too, except for sources such as / that contain its data root, where it refuses rprivate.
    private static string? PropagationOf(Contracts.Mount.Types.BindOptions options) =>
        options is { Createmountpoint: true, Propagation: Contracts.Mount.Types.BindOptions.Types.Propagation.Rprivate } ? null : options.Propagation.ToString().ToLowerInvariant();

    private static VolumeOptions Map(Contracts.Mount.Types.VolumeOptions options, EngineTraits engine, string target)
    {
        engine.Require(SubpathApi, options.Subpath.Length > 0, $"mount {target}: volume-subpath");
        return new VolumeOptions
        {
            NoCopy = options.Nocopy,
            Labels = new Dictionary<string, string>(options.Labels),
            Subpath = options.Subpath.Length > 0 ? options.Subpath : null,
            DriverConfig = options.DriverConfig is { } driver
                ? new global::Docker.DotNet.Models.Driver { Name = driver.Name, Options = new Dictionary<string, string>(driver.Options) }
                : null,
        };
    }

    // Clients of Docker send them as JSON: [["noexec"],["uid","1000"]].
    private static List<string> OptionsOf(Contracts.Mount mount)
    {
        if (mount.TmpfsOptions is not { Options.Length: > 0 } tmpfs)
        {
            return [];
        }

        try
        {
            var options = JsonSerializer.Deserialize(tmpfs.Options, TmpfsJson.Default.StringArrayArray);
            return [.. options?.Select(o => string.Join('=', o)) ?? []];
        }
        catch (JsonException e)
        {
            throw new TaskException($"mount {mount.Target}: tmpfs options {tmpfs.Options} must be a JSON array of string arrays", inner: e);
        }
    }

    // As mount(8) takes them.
    private static string TmpfsText(Contracts.Mount mount, List<string> options)
    {
        var (mode, size) = (mount.TmpfsOptions.Mode, mount.TmpfsOptions.SizeBytes);
        return string.Join(',', (IEnumerable<string>)
        [
            .. mount.Readonly ? ["ro"] : (string[])[],
            .. mode != 0 ? [$"mode={Convert.ToString(mode, 8)}"] : (string[])[],
            .. size != 0 ? [string.Create(CultureInfo.InvariantCulture, $"size={size}")] : (string[])[],
            .. options,
        ]);
    }

    [JsonSerializable(typeof(string[][]))]
    private sealed partial class TmpfsJson : JsonSerializerContext;
}
