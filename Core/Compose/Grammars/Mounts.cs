using SwarmOrleans.Contracts;
using BindOptions = SwarmOrleans.Contracts.Mount.Types.BindOptions;
using MountType = SwarmOrleans.Contracts.Mount.Types.Type;
using Propagation = SwarmOrleans.Contracts.Mount.Types.BindOptions.Types.Propagation;

namespace SwarmOrleans.Compose.Grammars;

/// <summary>Mounts of all kinds: <c>type=volume,source=data,target=/data,readonly</c> and more.</summary>
internal static class Mounts
{
    private const string Keys = "type, source, target, readonly, consistency, bind-propagation, bind-nonrecursive, bind-recursive, "
        + "volume-driver, volume-opt, volume-label, volume-nocopy, volume-subpath, tmpfs-size, tmpfs-mode";

    public static Mount Parse(string field, string text)
    {
        var mount = new Mount { Type = MountType.Volume };
        foreach (var (key, value) in CsvFields.Parse(field, text).Select(KeyValues.Split))
        {
            switch (key)
            {
                case "type":
                    mount.Type = Word<MountType>(field, value, "must be bind, volume, tmpfs, npipe or cluster");
                    break;
                case "source" or "src":
                    mount.Source = value;
                    break;
                case "target" or "dst" or "destination":
                    mount.Target = value;
                    break;
                case "readonly" or "ro":
                    mount.Readonly = Flag(field, key, value);
                    break;
                case "consistency":
                    mount.Consistency = Word<Mount.Types.Consistency>(field, value, "must be default, consistent, cached or delegated");
                    break;
                default:
                    if (!SetBind(field, mount, key, value) && !SetVolume(field, mount, key, value) && !SetTmpfs(field, mount, key, value))
                    {
                        throw new InvalidValueException(field, key, $"is unknown; use {Keys}");
                    }

                    break;
            }
        }

        Check(field, text, mount);
        return mount;
    }

    private static bool SetBind(string field, Mount mount, string key, string value)
    {
        BindOptions Bind() => mount.BindOptions ??= new BindOptions();
        switch (key)
        {
            case "bind-propagation":
                Bind().Propagation = Word<Propagation>(field, value, "is not a propagation such as rprivate or rshared");
                return true;
            case "bind-nonrecursive":
                Bind().Nonrecursive = Flag(field, key, value);
                return true;
            case "bind-recursive":
                var options = Bind();
                (options.Nonrecursive, options.Readonlynonrecursive, options.Readonlyforcerecursive) = value switch
                {
                    "enabled" => (false, false, false),
                    "disabled" => (true, false, false),
                    "writable" => (false, true, false),
                    "readonly" => (false, false, true),
                    _ => throw new InvalidValueException(field, value, "must be enabled, disabled, writable or readonly"),
                };
                return true;
            default:
                return false;
        }
    }

    private static bool SetVolume(string field, Mount mount, string key, string value)
    {
        Mount.Types.VolumeOptions Volume() => mount.VolumeOptions ??= new Mount.Types.VolumeOptions();
        Driver Driver() => Volume().DriverConfig ??= new Driver();
        var (name, setting) = KeyValues.Split(value);
        switch (key)
        {
            case "volume-driver":
                Driver().Name = value;
                return true;
            case "volume-opt":
                Driver().Options[name] = setting;
                return true;
            case "volume-label":
                Volume().Labels[name] = setting;
                return true;
            case "volume-nocopy":
                Volume().Nocopy = Flag(field, key, value);
                return true;
            case "volume-subpath":
                Volume().Subpath = value;
                return true;
            default:
                return false;
        }
    }

    private static bool SetTmpfs(string field, Mount mount, string key, string value)
    {
        Mount.Types.TmpfsOptions Tmpfs() => mount.TmpfsOptions ??= new Mount.Types.TmpfsOptions();
        switch (key)
        {
            case "tmpfs-size":
                Tmpfs().SizeBytes = Sizes.Parse(field, value);
                return true;
            case "tmpfs-mode":
                Tmpfs().Mode = FileModes.Parse(field, value);
                return true;
            default:
                return false;
        }
    }

    private static void Check(string field, string text, Mount mount)
    {
        var foreign = mount.BindOptions is not null && mount.Type != MountType.Bind ? "bind"
            : mount.VolumeOptions is not null && mount.Type != MountType.Volume ? "volume"
            : mount.TmpfsOptions is not null && mount.Type != MountType.Tmpfs ? "tmpfs"
            : null;
        var wrong = mount.Target.Length == 0 ? "has no target"
            : foreign is not null ? $"has {foreign}-… options, which a mount of type {mount.Type.ToString().ToLowerInvariant()} does not take"
            : mount.BindOptions is { Readonlynonrecursive: true } or { Readonlyforcerecursive: true } && !mount.Readonly ? "sets a bind-recursive mode that requires readonly"
            : mount.BindOptions is { Readonlyforcerecursive: true, Propagation: not Propagation.Rprivate } ? "has bind-recursive=readonly, which needs bind-propagation=rprivate"
            : null;
        if (wrong is not null)
        {
            throw new InvalidValueException(field, text, wrong);
        }
    }

    private static T Word<T>(string field, string text, string rule)
        where T : struct, Enum =>
        text.Length > 0 && text.All(char.IsAsciiLetter) && Enum.TryParse<T>(text, ignoreCase: true, out var word) ? word : throw new InvalidValueException(field, text, rule);

    private static bool Flag(string field, string key, string text) => text switch
    {
        "" or "true" or "1" => true,
        "false" or "0" => false,
        _ => throw new InvalidValueException(field, $"{key}={text}", "must be true or false"),
    };
}
