using SwarmOrleans.Contracts;

namespace SwarmOrleans.Compose.Grammars;

/// <summary>Host devices: <c>HOST[:CONTAINER][:PERMISSIONS]</c>.</summary>
internal static class Devices
{
    private const string AllPermissions = "rwm";

    public static HostDevice Parse(string field, string text)
    {
        var (host, container, permissions) = text.Split(':') switch
        {
            [var h] => (h, h, AllPermissions),
            [var h, var p] when IsPermissions(p) => (h, h, p),
            [var h, var c] => (h, c, AllPermissions),
            [var h, var c, var p] => (h, c, p),
            _ => ("", "", ""),
        };
        return host.StartsWith('/') && container.StartsWith('/') && IsPermissions(permissions)
            ? new HostDevice { HostPath = Path.TrimEndingDirectorySeparator(host), ContainerPath = Path.TrimEndingDirectorySeparator(container), Permissions = permissions }
            : throw new InvalidValueException(field, text, "is not of the form /HOST/PATH[:/CONTAINER/PATH][:rwm]");
    }

    public static string Format(HostDevice device) => $"{device.HostPath}:{device.ContainerPath}:{device.Permissions}";

    public static bool IsPermissions(string text) => text.Length > 0 && text.Intersect(AllPermissions).Count() == text.Length;
}
