using SwarmOrleans.Contracts;
using MountType = SwarmOrleans.Contracts.Mount.Types.Type;

namespace SwarmOrleans.Compose.Grammars;

/// <summary>Parses the short mount syntaxes of --bind, --npipe and --tmpfs.</summary>
internal static class ShortMounts
{
    /// <summary><c>source:target</c>, for bind mounts and named pipes.</summary>
    public static Mount Pair(string field, MountType type, string text)
    {
        var parts = text.Split(':', 2);
        return parts.Length == 2 && parts[0].Length > 0 && parts[1].Length > 0
            ? new Mount { Type = type, Source = parts[0], Target = parts[1] }
            : throw new InvalidValueException(field, text, "is not of the form source:target");
    }

    /// <summary><c>target[:size=64m,mode=1777,ro,exec…]</c>, for tmpfs mounts.</summary>
    public static Mount Tmpfs(string field, string text)
    {
        var parts = text.Split(':', 2);
        var mount = new Mount { Type = MountType.Tmpfs, Target = parts[0] };
        var others = new List<string>();
        foreach (var word in parts.Length == 1 ? [] : parts[1].Split(','))
        {
            var (key, value) = KeyValues.Split(word);
            switch (key)
            {
                case "size":
                    Options(mount).SizeBytes = Sizes.Parse(field, value);
                    break;
                case "mode":
                    Options(mount).Mode = FileModes.Parse(field, value);
                    break;
                case "ro" or "rw":
                    mount.Readonly = key == "ro";
                    break;
                case "exec" or "noexec" or "nosuid" or "nodev":
                    others.Add($"[\"{key}\"]");
                    break;
                case "uid" or "gid":
                    others.Add($"[\"{key}\",\"{Quantities.Whole($"{field} {key}", value)}\"]");
                    break;
                default:
                    throw new InvalidValueException(
                        field, word, "must be size=, mode=, uid=, gid=, ro, rw, exec, noexec, nosuid or nodev");
            }
        }

        if (others.Count > 0)
        {
            // Agents and Docker engines read this field as JSON.
            Options(mount).Options = $"[{string.Join(',', others)}]";
        }

        return mount;
    }

    private static Mount.Types.TmpfsOptions Options(Mount mount) => mount.TmpfsOptions ??= new Mount.Types.TmpfsOptions();
}
