namespace SwarmOrleans.Compose.Stacks;

/// <summary>What follows from the keys that <c>stack deploy</c> ignores and <c>compose up</c> honours.</summary>
internal static class IgnoredKeyEffects
{
    private static readonly Dictionary<string, string> Effects = new(StringComparer.Ordinal)
    {
        ["depends_on"] = "services start in any order",
        ["deploy.resources.reservations.devices"] = "containers get no GPU",
        ["devices"] = "containers get no host devices",
        ["gpus"] = "containers get no GPU",
        ["ipc"] = "containers keep their own IPC namespace",
        ["label_file"] = "its labels are not set",
        ["links"] = "link aliases do not resolve",
        ["mem_swappiness"] = "containers have the node's swappiness",
        ["memswap_limit"] = "containers have the engine's default swap limit",
        ["network_mode"] = "the service joins the stack's networks",
        ["networks.ipv4_address"] = "tasks get any free address",
        ["pid"] = "containers keep their own PID namespace",
        ["platform"] = "tasks run on nodes of any platform",
        ["privileged"] = "containers run unprivileged",
        ["profiles"] = "the services of all profiles are deployed",
        ["pull_policy"] = "nodes try to pull at every start",
        ["security_opt"] = "containers get the engine's default security options",
        ["shm_size"] = "/dev/shm has the engine's default size",
    };

    public static IEnumerable<string> Describe(IReadOnlyList<string> keys) => keys.Count == 0 ? [] :
    [
        $"ignoring unsupported options: {string.Join(", ", keys)}",
        .. keys.Where(Effects.ContainsKey).Select(key => $"without {key}, {Effects[key]}; \"swarmctl compose up\" honours it"),
    ];
}
