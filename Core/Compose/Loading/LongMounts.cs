using SwarmOrleans.Compose.Services;
using SwarmOrleans.Compose.Shipping;
using SwarmOrleans.Compose.Stacks;
using SwarmOrleans.Compose.Yaml;

namespace SwarmOrleans.Compose.Loading;

/// <summary>Rewrites a mount to long syntax with an absolute source.</summary>
internal static class LongMounts
{
    /// <summary>Marks a bind mount whose source was relative. <c>compose config</c> prints it, so that its output means the same.</summary>
    public const string RelativeKey = "x-relative";

    public static StackValue Apply(StackValue value, StackDirectory directory, Warnings warnings)
    {
        if ((value is StackScalar scalar ? FromShort(scalar, warnings) : value) is not StackMap mount)
        {
            return value;
        }

        mount = mount.Rewrite("target", t => t.AsText() is ['/', ..] target ? t.NewText(ProjectPaths.CleanTarget(target)) : t);

        // No node has the paths of a Windows client, so they belong to the project as relative ones do.
        var written = mount["type"].AsText() == "bind" ? mount["source"].AsText() : null;
        if (OperatingSystem.IsWindows() && written is ['\\' or '~', ..] or [_, ':', ..])
        {
            var full = mount.NewText(directory.PathOf(written));
            return mount.With("source", full).With(RelativeKey, LongSyntax.True(mount));
        }

        return mount["type"].AsText() == "bind" && mount["source"].AsText() is { Length: > 0 } source && !MountReader.IsAbsolute(source)
            ? mount.With("source", mount.NewText(directory.PathOf(source))).With(RelativeKey, source[0] == '~' ? null : LongSyntax.True(mount))
            : mount;
    }

    /// <summary>Makes the path of a volume that binds a directory absolute, under the same conditions as Compose.</summary>
    public static StackValue ApplyToVolume(StackValue volume, StackDirectory directory)
    {
        var isBind = volume.Child("driver").AsText() == "local" && volume.Child("driver_opts").Child("o").AsText() == "bind";
        if (!isBind || volume.Child("driver_opts").Child("device").AsText() is not { Length: > 0 } device)
        {
            return volume;
        }

        var path = MountReader.IsAbsolute(device) ? device : directory.PathOf(device);
        return ((StackMap)volume).Rewrite("driver_opts.device", value => value.NewText(path));
    }

    private static StackMap FromShort(StackScalar value, Warnings warnings)
    {
        var parts = ProjectPaths.SplitMount(value.Text, OperatingSystem.IsWindows());
        if (parts.Length > 3 || parts.Contains(""))
        {
            throw new StackFileException(value.Location, $"volumes: \"{value.Text}\" is not of the form [SOURCE:]TARGET[:MODE]");
        }

        var isBind = parts is [['.' or '/' or '~' or '\\', ..] or [_, ':', ..], _, ..];
        var mount = value.NewMap(
            ("type", value.NewText(isBind ? "bind" : "volume")),
            ("source", parts.Length > 1 ? value.NewText(parts[0]) : null),
            ("target", value.NewText(parts.Take(2).Last())),
            ("bind", isBind ? value.NewMap(("create_host_path", LongSyntax.True(value))) : null));
        return parts.Skip(2).SelectMany(modes => modes.Split(',')).Aggregate(mount, (map, mode) => WithMode(map, mode, warnings));
    }

    private static StackMap WithMode(StackMap mount, string mode, Warnings warnings)
    {
        switch (mode)
        {
            case "ro" or "rw":
                return mount.With("read_only", mode == "ro" ? LongSyntax.True(mount) : null);
            case "nocopy" when mount["bind"] is null:
                return mount.With("volume", mount.NewMap(("nocopy", LongSyntax.True(mount))));
            case "z" or "Z" or "private" or "rprivate" or "shared" or "rshared" or "slave" or "rslave":
                return mount.Rewrite("bind", bind => ((StackMap)bind).With(mode.Length == 1 ? "selinux" : "propagation", mount.NewText(mode)));
            case "cached" or "delegated" or "consistent":
                return mount;
            default:
                warnings.Note(mount.Location, $"volumes: the unknown mode \"{mode}\" is ignored, as in Compose");
                return mount;
        }
    }
}
