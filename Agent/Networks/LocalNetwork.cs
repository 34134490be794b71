using System.Globalization;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Networks;

/// <summary>An overlay network that tasks of this node are on.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Number">Its VXLAN id.</param>
/// <param name="Gateways">The router's address in each subnet, such as 10.0.1.1/24, separated by spaces. Every node has the same.</param>
/// <param name="IsIngress">It serves the routing mesh; tasks that share only this network do not reach each other.</param>
/// <param name="IsInternal">It gives no external access.</param>
/// <param name="Mtu">The MTU option; 0 if it is not set.</param>
internal sealed record LocalNetwork(string Id, uint Number, string Gateways, bool IsIngress, bool IsInternal, int Mtu)
{
    private const string VxlanIds = "com.docker.network.driver.overlay.vxlanid_list";

    public string Name { get; init; } = "";

    /// <summary>Its traffic between nodes is encrypted or dropped.</summary>
    public bool IsEncrypted { get; init; }

    public IEnumerable<Subnet> Subnets => Gateways.Split(' ').Select(g => Subnet.TryParse(g)!.Value);

    public static bool IsOverlay(Network network) => network.DriverState?.Name == "overlay";

    /// <exception cref="TaskException">The network cannot be used on this node.</exception>
    public static LocalNetwork Of(Network network)
    {
        var name = network.Spec?.Annotations?.Name ?? "";
        var isEncrypted = network.DriverState?.Options.ContainsKey("encrypted") == true;
        if (isEncrypted && network.Spec?.Ingress == true)
        {
            throw new TaskException(
                $"network {name} is an encrypted ingress network, which is not supported; create it without that "
                + "option, and run \"swarmctl cluster update default --encrypt-traffic\"");
        }

        var subnets = network.Ipam?.Configs.Where(c => Subnet.TryParse(c.Subnet) is not null && Subnet.TryParseAddress(c.Gateway) is not null).ToList() ?? [];
        var ids = network.DriverState?.Options.GetValueOrDefault(VxlanIds, "") ?? "";
        if (subnets.Count == 0 || !uint.TryParse(ids.Split(',')[0], CultureInfo.InvariantCulture, out var number))
        {
            throw new TaskException($"network {name} has no IPv4 subnet or no VXLAN id");
        }

        // Earlier releases stored any value.
        _ = int.TryParse(network.DriverState!.Options.GetValueOrDefault(NetworkMtu.Option, ""), CultureInfo.InvariantCulture, out var mtu);
        if (mtu is > 0 and < NetworkMtu.Minimum)
        {
            throw new TaskException($"network {name}: {NetworkMtu.Rule}, not {mtu}; recreate the network");
        }

        var gateways = subnets.Select(c => Subnet.TryParse(c.Subnet)!.Value.Spell(Subnet.TryParseAddress(c.Gateway)!.Value));
        return new LocalNetwork(network.Id, number, string.Join(' ', gateways), network.Spec!.Ingress, network.Spec.Internal, mtu) { Name = name, IsEncrypted = isEncrypted };
    }

    /// <summary>The MTU of its interfaces, given that of the router's VXLAN device.</summary>
    public int MtuWithin(int routerMtu) => Math.Min(Mtu > 0 ? Mtu : int.MaxValue, IsEncrypted ? routerMtu - Mesh.EncryptionOverhead : routerMtu);
}
