using SwarmOrleans.Compose.Stacks;
using SwarmOrleans.Compose.Yaml;

namespace SwarmOrleans.Compose.Projects;

/// <summary>Decides about the keys of a project that no reader has applied.</summary>
internal static class UnsupportedKeys
{
    // They document the project, or configure other Compose commands.
    private static readonly string[] WithoutEffect = ["attach", "develop", "expose", "ports.name", "ports.app_protocol"];

    private static readonly Dictionary<string, string> Reasons = new(StringComparer.Ordinal)
    {
        ["build.platforms"] = "an image is built for one platform",
        ["pull_policy"] = "only always, missing, never and, for a service with a build, build are supported",
        ["network_mode"] = "only host, none and bridge are supported",
        ["runtime"] = "only runc is supported; in the place of nvidia, use \"gpus: all\"",
        ["pid"] = "only host is supported",
        ["ipc"] = "only host, private and shareable are supported",
        ["volumes_from"] = "not supported; mount a named volume in each service",
        ["networks.ipv6_address"] = "overlay networks are IPv4 only",
        ["networks.driver_opts"] = "the network becomes an overlay, which has no bridge options",
    };

    /// <summary>Removes the keys given with <c>--ignore</c> from a service. <c>build</c> stays, since it implies an image name.</summary>
    public static StackValue Remove(StackValue service, IReadOnlyList<string> ignored, Warnings warnings)
    {
        foreach (var entry in service.Children().Where(e => e.Key != "build" && ignored.Contains(e.Key)))
        {
            warnings.Ignored(entry.Key, entry.Location);
            service = ((StackMap)service).With(entry.Key, null);
        }

        return service;
    }

    /// <summary>Returns the errors, and adds a warning for each key that is let through.</summary>
    public static IReadOnlyList<string> Check(Warnings warnings, IReadOnlyList<string> ignored)
    {
        var errors = new List<string>();
        foreach (var (key, location) in warnings.IgnoredAt.Where(k => !WithoutEffect.Contains(k.Key)))
        {
            if (ignored.Contains(key))
            {
                warnings.Note(location, $"{key}: ignored");
            }
            else if (key == "volumes.bind.selinux")
            {
                warnings.Note(location, "volumes: z and Z do not relabel a bind mount; on a node with SELinux, label its source with chcon");
            }
            else
            {
                var reason = Reasons.GetValueOrDefault(key, "not supported on a cluster");
                errors.Add($"{location}: {key}: {reason} (--ignore {key} deploys without it: {KeyLosses.Of(key)})");
            }
        }

        return errors;
    }
}
