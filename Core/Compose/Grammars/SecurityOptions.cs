using Google.Protobuf;
using SwarmOrleans.Contracts;
using AppArmor = SwarmOrleans.Contracts.Privileges.Types.AppArmorOpts;
using Seccomp = SwarmOrleans.Contracts.Privileges.Types.SeccompOpts;
using SELinux = SwarmOrleans.Contracts.Privileges.Types.SELinuxContext;

namespace SwarmOrleans.Compose.Grammars;

/// <summary>Security options: <c>KEY=VALUE</c> or <c>KEY:VALUE</c>.</summary>
internal static class SecurityOptions
{
    public static void Apply(Privileges privileges, string field, string text, Func<string, byte[]> readFile)
    {
        var (key, value) = text.Split(['=', ':'], 2) is [var name, var rest] ? (name, rest) : (text, "");
        switch (key)
        {
            case "no-new-privileges" when value is "" or "true" or "false":
                privileges.NoNewPrivileges = value != "false";
                break;
            case "apparmor" when value is "unconfined":
                privileges.Apparmor = new AppArmor { Mode = AppArmor.Types.AppArmorMode.Disabled };
                break;
            case "seccomp" when value is "unconfined":
                privileges.Seccomp = new Seccomp { Mode = Seccomp.Types.SeccompMode.Unconfined };
                break;
            case "seccomp" when value.Length > 0:
                privileges.Seccomp = new Seccomp { Mode = Seccomp.Types.SeccompMode.Custom, Profile = ByteString.CopyFrom(readFile(value)) };
                break;
            case "label" when value is "disable":
                (privileges.SelinuxContext ??= new SELinux()).Disable = true;
                break;
            case "label" when value.IndexOf(':', StringComparison.Ordinal) is > 0 and var colon && value[..colon] is "user" or "role" or "type" or "level":
                Label(privileges.SelinuxContext ??= new SELinux(), value[..colon], value[(colon + 1)..]);
                break;
            default:
                throw new InvalidValueException(field, text, "must be no-new-privileges, seccomp=unconfined|FILE, apparmor=unconfined or label=disable|user:…|role:…|type:…|level:…");
        }
    }

    private static void Label(SELinux context, string part, string value) => _ = part switch
    {
        "user" => context.User = value,
        "role" => context.Role = value,
        "type" => context.Type = value,
        _ => context.Level = value,
    };
}
