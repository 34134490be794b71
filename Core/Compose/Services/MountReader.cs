using SwarmOrleans.Compose.Grammars;
using SwarmOrleans.Compose.Stacks;
using SwarmOrleans.Compose.Yaml;
using SwarmOrleans.Contracts;
using MountType = SwarmOrleans.Contracts.Mount.Types.Type;
using Propagation = SwarmOrleans.Contracts.Mount.Types.BindOptions.Types.Propagation;

namespace SwarmOrleans.Compose.Services;

/// <summary>Reads volume, bind and tmpfs mounts in short (<c>data:/var/lib/data:ro</c>) and long syntax.</summary>
internal sealed class MountReader(string stack, DeclaredObjects declared, StackDirectory files)
{
    private static readonly (string, Propagation)[] Propagations =
    [
        ("rprivate", Propagation.Rprivate), ("private", Propagation.Private), ("rshared", Propagation.Rshared), ("shared", Propagation.Shared),
        ("rslave", Propagation.Rslave), ("slave", Propagation.Slave),
    ];

    public IEnumerable<Mount> Read(MapReader service) => service.List("volumes")
        .Select(v => v is StackMap ? Long(service.MapOf("volumes", v)) : Short(service, v))
        .Concat(service.List("tmpfs", orOne: true).Select(v => service.ParseOf("tmpfs", v, ShortMounts.Tmpfs)));

    public static bool IsAbsolute(string source) => IsOnWindows(source) || source[0] is '/' or '\\';

    private Mount Short(MapReader service, StackValue value)
    {
        var text = service.TextOf("volumes", value);
        var parts = Parts(text);
        if (parts.Count > 3 || parts.Any(p => p.Length == 0))
        {
            throw new StackFileException(value.Location, $"volumes: \"{text}\" is not of the form [SOURCE:]TARGET[:MODE]");
        }

        if (parts.Count == 1)
        {
            return new Mount { Type = MountType.Volume, Target = text };
        }

        var isPath = parts[0][0] is '/' or '.' or '~' or '\\' || IsOnWindows(parts[0]);
        var mount = new Mount { Type = isPath ? MountType.Bind : MountType.Volume, Source = parts[0], Target = parts[1] };
        foreach (var mode in parts.Count == 3 ? parts[2].Split(',') : [])
        {
            SetMode(mount, mode, service);
        }

        return Resolve(mount, value.Location);
    }

    // The colon after the letter of a Windows drive separates nothing.
    private static List<string> Parts(string text)
    {
        var parts = new List<string>();
        foreach (var part in text.Split(':'))
        {
            if (parts.Count > 0 && parts[^1] is [var drive] && char.IsAsciiLetter(drive) && part is ['\\' or '/', ..])
            {
                parts[^1] += $":{part}";
            }
            else
            {
                parts.Add(part);
            }
        }

        return parts;
    }

    private static bool IsOnWindows(string path) => path is [var drive, ':', ..] && char.IsAsciiLetter(drive);

    // Docker ignores what it does not know, such as "z" on a machine without SELinux.
    private static void SetMode(Mount mount, string mode, MapReader service)
    {
        if (Propagations.FirstOrDefault(p => p.Item1 == mode) is { Item1: not null } propagation)
        {
            mount.BindOptions = new Mount.Types.BindOptions { Propagation = propagation.Item2 };
        }
        else if (mode is "ro" or "rw")
        {
            mount.Readonly = mode == "ro";
        }
        else if (mode == "nocopy")
        {
            mount.VolumeOptions = new Mount.Types.VolumeOptions { Nocopy = true };
        }
        else if (mode is not ("z" or "Z" or "cached" or "delegated" or "consistent"))
        {
            service.Warnings.Ignored($"volumes: the mode {mode}", service.Location);
        }
    }

    private Mount Long(MapReader map)
    {
        var mount = new Mount
        {
            Type = map.Word(
                "type", ("bind", MountType.Bind), ("volume", MountType.Volume), ("tmpfs", MountType.Tmpfs), ("npipe", MountType.Npipe), ("cluster", MountType.Cluster))
                ?? throw new StackFileException(map.Location, "volumes: a type is required"),
            Source = map.Text("source") ?? "",
            Target = map.Text("target") is { Length: > 0 } target ? target : throw new StackFileException(map.Location, "volumes: a target is required"),
            Readonly = map.Flag("read_only") ?? false,
        };
        map.Text("consistency");
        if (map.Map("bind") is { } bind)
        {
            mount.BindOptions = new Mount.Types.BindOptions { Propagation = bind.Word("propagation", Propagations) ?? default, Createmountpoint = bind.Flag("create_host_path") ?? map.IsProject };
            if (map.IsProject)
            {
                (mount.BindOptions.Nonrecursive, mount.BindOptions.Readonlynonrecursive, mount.BindOptions.Readonlyforcerecursive) = bind.Word(
                    "recursive", ("enabled", (false, false, false)), ("disabled", (true, false, false)), ("writable", (false, true, false)), ("readonly", (false, false, true))) ?? default;
            }

            bind.Ignore("volumes.bind.", "selinux", "recursive");
            bind.End();
        }

        if (map.Map("volume") is { } volume)
        {
            mount.VolumeOptions = new Mount.Types.VolumeOptions { Nocopy = volume.Flag("nocopy") ?? false, Subpath = volume.Text("subpath") ?? "" };
            volume.Pairs("labels").ToList().ForEach(label => mount.VolumeOptions.Labels[label.Name] = label.Text ?? "");
            volume.End();
        }

        if (map.Map("tmpfs") is { } tmpfs)
        {
            mount.TmpfsOptions = new Mount.Types.TmpfsOptions { SizeBytes = tmpfs.Parse("size", Sizes.Parse), Mode = map.IsProject ? tmpfs.Mode("mode") ?? 0 : tmpfs.Parse("mode", FileModes.Parse) };
            tmpfs.End();
        }

        map.End();
        return Resolve(mount, map.Location);
    }

    // Fills in what the file says of a volume, and where a directory is.
    private Mount Resolve(Mount mount, SourceLocation location)
    {
        if (mount.Type == MountType.Bind)
        {
            mount.Source = mount.Source.Length == 0 ? throw new StackFileException(location, "volumes: a bind mount must have a source")
                : IsAbsolute(mount.Source) ? mount.Source
                : files.PathOf(mount.Source);
        }
        else if (mount.Type is MountType.Volume or MountType.Cluster && mount.Source.Length > 0)
        {
            declared.FillVolume(stack, mount, location);
        }

        return mount;
    }
}
