using SwarmOrleans.Compose.Stacks;
using SwarmOrleans.Compose.Yaml;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Compose.Services;

/// <summary>The networks of a service.</summary>
internal static class AttachmentReader
{
    // Every engine has them, and names mean nothing inside.
    private static readonly string[] WithoutNames = ["host", "bridge", "none", "default"];

    /// <summary>By name, since the order in a file means nothing.</summary>
    public static IEnumerable<NetworkAttachmentConfig> Read(string key, MapReader service, DeclaredObjects declared)
    {
        var names = NamesOf(key, service);
        if (service.IsProject && service.Text("network_mode") is { Length: > 0 } mode)
        {
            if (service.Value("networks").Children().Count > 0)
            {
                service.Refuse("network_mode", "cannot be combined with networks");
            }

            if (WithoutNames.Contains(mode))
            {
                return [new NetworkAttachmentConfig { Target = mode == "default" ? "bridge" : mode }];
            }

            service.Unsupported("network_mode");
        }

        var networks = service.Value("networks") switch
        {
            StackList { Items.Count: > 0 } list => list.Items.Select(v => (Name: service.TextOf("networks", v), Map: (MapReader?)null, v.Location)),
            StackMap { Entries.Count: > 0 } => service.Named("networks").Select(n => (n.Name, Map: n.Value is StackScalar { IsNull: true } ? null : service.MapOf($"networks.{n.Name}", n.Value), n.Value.Location)),
            null or StackList or StackMap => [(Name: DeclaredObjects.DefaultNetwork, Map: null, service.Location)],
            var other => throw new StackFileException(other.Location, "networks: must be a list or a mapping"),
        };
        return networks.Select(n => Attach(names, declared.UseNetwork(n.Name, n.Location), n.Map)).DistinctBy(a => a.Target).OrderBy(a => a.Target, StringComparer.Ordinal);
    }

    // The service's key comes first.
    private static List<string> NamesOf(string key, MapReader service)
    {
        var container = service.Text("container_name");
        if (container is { Length: > 0 } && container != key)
        {
            service.NoteCorrection(service.Value("container_name")!.Location, $"container_name: {container} is a network alias");
        }

        string?[] others = [container, service.IsProject ? service.Text("hostname") : null];
        return [key, .. others.OfType<string>().Where(n => n.Length > 0 && !n.Contains('{', StringComparison.Ordinal))];
    }

    private static NetworkAttachmentConfig Attach(List<string> names, string network, MapReader? map)
    {
        var attachment = new NetworkAttachmentConfig { Target = network };
        if (map is not null)
        {
            attachment.Aliases.AddRange(map.Texts("aliases"));
            foreach (var (name, text) in map.Pairs("driver_opts"))
            {
                attachment.DriverAttachmentOpts[name] = text ?? "";
            }

            if (map.IsProject && map.Text("ipv4_address") is { Length: > 0 } address)
            {
                attachment.Addresses.Add(address);
            }

            map.Ignore("networks.", "ipv4_address", "ipv6_address", "link_local_ips", "mac_address", "priority", "gw_priority", "interface_name");
            map.End();
        }

        if (!WithoutNames.Contains(network))
        {
            attachment.Aliases.Add(names[0]);
            attachment.Aliases.AddRange([.. names.Except(attachment.Aliases, StringComparer.Ordinal)]);
        }

        return attachment;
    }
}
