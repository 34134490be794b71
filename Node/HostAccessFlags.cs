using System.CommandLine;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Daemon;

/// <summary>The flags by which a node allows tasks access to its host.</summary>
internal sealed class HostAccessFlags
{
    public Option<string[]> Allow { get; } = new("--allow") { Description = "host access that tasks may have, comma-separated: privileged, host-pid, host-ipc, gpus" };

    public Option<string[]> Devices { get; } = new("--allow-device") { Description = "device, or directory of devices, that tasks may use, such as /dev/dri or '/dev/ttyUSB*'" };

    public Option<bool> DisableExec { get; } = new("--disable-exec") { Description = "refuse exec, run, cp and port-forward for tasks on this node" };

    /// <summary>Null if nothing is allowed.</summary>
    /// <exception cref="FormatException">A value is invalid.</exception>
    public HostAccessOffer? Parse(ParseResult result)
    {
        var kinds = (result.GetValue(Allow) ?? []).SelectMany(v => v.Split(',')).ToHashSet();
        var offer = new HostAccessOffer
        {
            Privileged = kinds.Remove("privileged"),
            HostPid = kinds.Remove("host-pid"),
            HostIpc = kinds.Remove("host-ipc"),
            Gpus = kinds.Remove("gpus"),
            DevicePatterns = { (result.GetValue(Devices) ?? []).Select(p => Pattern(Path.TrimEndingDirectorySeparator(p))) },
        };
        return kinds.Count > 0 ? throw new FormatException($"--allow: \"{kinds.First()}\" must be privileged, host-pid, host-ipc or gpus")
            : offer.CalculateSize() > 0 ? offer : null;
    }

    private static string Pattern(string text) => HostAccessRules.IsCleanPath(text) && !Path.GetDirectoryName(text.AsSpan()).ContainsAny('*', '?')
        ? text
        : throw new FormatException($"--allow-device: \"{text}\" must be an absolute path, with * and ? only in its last part");
}
