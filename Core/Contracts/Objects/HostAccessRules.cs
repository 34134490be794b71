using System.IO.Enumeration;

namespace SwarmOrleans.Contracts;

/// <summary>Compares the host access that a task needs with what a node offers. The scheduler and the agent both check it.</summary>
public static class HostAccessRules
{
    /// <summary>The flags that the node's swarmd lacks; null if it allows everything.</summary>
    public static string? MissingFlags(HostAccess? access, HostAccessOffer? offer)
    {
        if (access is null)
        {
            return null;
        }

        offer ??= new HostAccessOffer();
        (bool IsMissing, string Flag)[] flags =
        [
            (access.Privileged && !offer.Privileged, "--allow privileged"),
            (access.HostPid && !offer.HostPid, "--allow host-pid"),
            (access.HostIpc && !offer.HostIpc, "--allow host-ipc"),
            (access.Gpus.Count > 0 && !offer.Gpus, "--allow gpus"),
            .. access.Devices.Select(d => (!offer.DevicePatterns.Any(p => Matches(p, d.HostPath)), $"--allow-device {d.HostPath}")),
        ];
        return string.Join(' ', flags.Where(f => f.IsMissing).Select(f => f.Flag)) is { Length: > 0 } missing ? missing : null;
    }

    /// <summary>The hardware that the node lacks, as an error; null if it has all.</summary>
    public static string? NotPresent(HostAccess access, HostAccessOffer? offer)
    {
        ArgumentNullException.ThrowIfNull(access);
        if (access.Devices.FirstOrDefault(d => offer?.Devices.Contains(d.HostPath) != true) is { } device)
        {
            return $"it has no device {device.HostPath}";
        }

        var needed = access.Gpus.Select(g => Math.Max(1, Math.Max(g.Count, g.DeviceIds.Count))).DefaultIfEmpty().Max();
        var present = offer?.GpuCount ?? 0;
        return needed > present ? FormattableString.Invariant($"it has {present} GPUs, and the task needs {needed}") : null;
    }

    /// <summary>Whether the pattern matches the device or its directory. Wildcards never match a slash.</summary>
    public static bool Matches(string pattern, string path) =>
        IsCleanPath(path) && (MatchesName(pattern, path) || MatchesName(pattern, Path.GetDirectoryName(path)!));

    /// <summary>An absolute path without empty, <c>.</c> or <c>..</c> segments.</summary>
    public static bool IsCleanPath(string path) => path is ['/', .. var rest] && rest.Split('/').All(s => s is not ("" or "." or ".."));

    private static bool MatchesName(string pattern, string path) => Path.GetDirectoryName(pattern) == Path.GetDirectoryName(path)
        && FileSystemName.MatchesSimpleExpression(Path.GetFileName(pattern), Path.GetFileName(path), ignoreCase: false);
}
