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
        var networks = service.Value("networks") switch
        {
            StackList { Items.Count: > 0 } list => list.Items.Select(v => (Name: service.TextOf("networks", v), Map: (MapReader?)null, v.Location)),
            StackMap { Entries.Count: > 0 } => service.Named("networks").Select(n => (n.Name, Map: n.Value is StackScalar { IsNull: true } ? null : service.MapOf($"networks.{n.Name}", n.Value), n.Value.Location)),
            null or StackList or StackMap => [(Name: DeclaredObjects.DefaultNetwork, Map: null, service.Location)],
            var other => throw new StackFileException(other.Location, "networks: must be a list or a mapping"),
        };
        return networks.Select(n => Attach(key, declared.UseNetwork(n.Name, n.Location), n.Map)).DistinctBy(a => a.Target).OrderBy(a => a.Target, StringComparer.Ordinal);
    }

    private static NetworkAttachmentConfig Attach(string key, string network, MapReader? map)
    {
        var attachment = new NetworkAttachmentConfig { Target = network };
        if (map is not null)
        {
            attachment.Aliases.AddRange(map.Texts("aliases"));
            foreach (var (name, text) in map.Pairs("driver_opts"))
            {
                attachment.DriverAttachmentOpts[name] = text ?? "";
            }

            map.Ignore("networks.", "ipv4_address", "ipv6_address", "link_local_ips", "mac_address", "priority", "gw_priority", "interface_name");
            map.End();
        }

        if (!WithoutNames.Contains(network))
        {
            attachment.Aliases.Add(key);
        }

        return attachment;
    }
}
