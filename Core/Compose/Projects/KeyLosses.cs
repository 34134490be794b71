namespace SwarmOrleans.Compose.Projects;

/// <summary>What a project loses when <c>--ignore</c> leaves a key out.</summary>
internal static class KeyLosses
{
    public static string Of(string key) => key switch
    {
        "network_mode" => "its traffic uses the project's network, outside any VPN tunnel of the other container",
        "runtime" => "containers get the engine's default runtime, without that one's sandbox or GPU",
        "pid" or "ipc" or "uts" or "cgroup" or "cgroupns_mode" => "containers keep a namespace of their own",
        "userns_mode" => "containers get the engine's user mapping, which may change who owns their files",
        "volumes_from" => "what it writes to those paths is not shared, and is lost with its container",
        "volume_driver" => "anonymous volumes are on the node's disk",
        "cpuset" or "cpu_count" or "cpu_percent" or "cpu_period" or "cpu_quota" or "cpu_shares"
            or "cpu_rt_period" or "cpu_rt_runtime" => "that CPU limit or priority does not apply",
        "oom_kill_disable" => "the kernel may kill its processes when memory is short",
        "blkio_config" or "storage_opt" => "its use of the disk is not limited",
        "cgroup_parent" => "that cgroup's limits do not apply",
        "device_cgroup_rules" or "devices" or "gpus" => "containers cannot use those devices",
        "post_start" or "pre_start" or "pre_stop" => "those commands never run",
        "security_opt" => "all its security options give way to the engine's defaults",
        "external_links" => "those aliases do not resolve",
        "domainname" => "containers have no domain name",
        "mac_address" or "networks.mac_address" => "containers get any MAC address",
        "networks.ipv6_address" or "networks.link_local_ips" => "containers lack those addresses",
        "networks.priority" or "networks.gw_priority" or "networks.interface_name" =>
            "the engine chooses the interfaces' names and the default route",
        "networks.enable_ipv4" => "the network has IPv4",
        "networks.driver_opts" =>
            "the bridge's restrictions do not apply: containers reach each other, and ports are public",
        "models" or "provider" => "the model or service is not provided, and its variables are not set",
        "use_api_socket" => "containers get neither the engine's socket nor registry credentials",
        "annotations" => "the runtime does not get them",
        "pull_policy" or "pull_refresh_after" => "images are not refreshed on that schedule",
        "build.platforms" => "the image runs on one platform only",
        "build.provenance" or "build.sbom" => "the image has no such attestation",
        "build.entitlements" or "build.privileged" => "build steps run without those privileges",
        _ => "the engine's default takes the place of that setting",
    };
}
