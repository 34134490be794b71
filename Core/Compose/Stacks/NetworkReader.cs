using SwarmOrleans.Contracts;

namespace SwarmOrleans.Compose.Stacks;

/// <summary>Reads a top-level network.</summary>
internal static class NetworkReader
{
    private const string DefaultDriver = "overlay";
    private const string Bridge = "bridge";

    public static StackObject<NetworkSpec> Read(string stack, Declaration network)
    {
        if (network.IsExternal)
        {
            return new StackObject<NetworkSpec>(network.Name, null);
        }

        var map = network.Map;
        var spec = new NetworkSpec
        {
            Annotations = StackNames.Annotations(stack, network.Name, map?.Pairs("labels") ?? []),
            DriverConfig = new Driver { Name = map?.Text("driver") is { Length: > 0 } driver ? driver : DefaultDriver },
            Internal = map?.Flag("internal") ?? false,
            Attachable = map?.Flag("attachable") ?? false,
            Ipv6Enabled = map?.Flag("enable_ipv6") ?? false,
            Ipam = ReadIpam(map?.Map("ipam")),
        };
        foreach (var (name, text) in map?.Pairs("driver_opts") ?? [])
        {
            spec.DriverConfig.Options[name] = text ?? "";
        }

        if (map is { IsProject: true })
        {
            ToOverlay(spec, map);
        }
        else if (spec.DriverConfig.Name == Bridge)
        {
            map!.Warnings.Note(map.Location, "driver: a bridge network connects only the tasks on one node; \"swarmctl compose up\" makes it an overlay");
        }

        map?.Ignore("networks.", "enable_ipv4");
        map?.End();
        return new StackObject<NetworkSpec>(network.Name, spec);
    }

    private static void ToOverlay(NetworkSpec spec, MapReader map)
    {
        if (map.Flag("enable_ipv4") == false)
        {
            map.Unsupported("enable_ipv4", "networks.");
        }

        if (spec.DriverConfig.Name is not (Bridge or DefaultDriver))
        {
            return;
        }

        spec.DriverConfig.Name = DefaultDriver;
        RemoveIpv6(spec, map);
        foreach (var option in spec.DriverConfig.Options.Keys.Where(k => k.StartsWith("com.docker.network.bridge.", StringComparison.Ordinal)).ToList())
        {
            CheckBridgeOption(map, option, spec.DriverConfig.Options[option]);
            spec.DriverConfig.Options.Remove(option);
        }
    }

    private static void CheckBridgeOption(MapReader map, string option, string value)
    {
        switch (option.Split('.')[^1], value.ToLowerInvariant())
        {
            case ("enable_icc" or "enable_ip_masquerade", "true" or "t" or "1"):
            case ("default_bridge" or "inhibit_ipv4", "false" or "f" or "0"):
            case ("gateway_mode_ipv4" or "gateway_mode_ipv6", "nat"):
            case ("host_binding_ipv4", "0.0.0.0"):
                // These are the defaults, and an overlay behaves like that.
                break;
            case ("name", _):
                map.Warnings.Note(
                    map.Value("driver_opts")!.Location,
                    $"driver_opts: {option} is ignored, so firewall rules for the interface {value} do not apply");
                break;
            default:
                map.Unsupported("driver_opts", "networks.");
                break;
        }
    }

    private static void RemoveIpv6(NetworkSpec spec, MapReader map)
    {
        var ranges = (spec.Ipam?.Configs ?? [])
            .Where(range => range.Subnet.Contains(':', StringComparison.Ordinal))
            .ToList();
        if (!spec.Ipv6Enabled && ranges.Count == 0)
        {
            return;
        }

        var key = spec.Ipv6Enabled ? "enable_ipv6" : "ipam";
        var what = spec.Ipv6Enabled ? "ignored" : "IPv6 is ignored";
        var subnets = string.Concat(ranges.Select(range => $"; the subnet {range.Subnet} is left out"));
        map.Warnings.Note(map.Value(key)!.Location, $"{key}: {what}, since overlay networks are IPv4 only{subnets}");
        spec.Ipv6Enabled = false;
        foreach (var range in ranges)
        {
            spec.Ipam!.Configs.Remove(range);
        }
    }

    private static IPAMOptions? ReadIpam(MapReader? map)
    {
        if (map is null)
        {
            return null;
        }

        var ipam = new IPAMOptions { Driver = new Driver { Name = map.Text("driver") ?? "" } };
        foreach (var (name, text) in map.Pairs("options"))
        {
            ipam.Driver.Options[name] = text ?? "";
        }

        foreach (var value in map.List("config"))
        {
            var range = map.MapOf("ipam.config", value);
            var config = new IPAMConfig { Subnet = range.Text("subnet") ?? "", Gateway = range.Text("gateway") ?? "", Range = range.Text("ip_range") ?? "" };
            foreach (var (name, text) in range.Pairs("aux_addresses"))
            {
                config.Reserved[name] = text ?? "";
            }

            range.End();
            ipam.Configs.Add(config);
        }

        map.End();
        return ipam;
    }
}
