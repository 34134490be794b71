using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Networks;

/// <summary>
/// Scripts for encrypted networks and traffic: the VXLAN device vx1, whose packets leave through WireGuard or not at all. The WireGuard device is created in
/// the host's namespace, where its socket stays.
/// </summary>
internal static class Tunnels
{
    // wireguard-go outlives the agent and exits with its device. The device can be moved once it responds.
    private const string Device = """
        ip link del $wg 2>/dev/null || :
        ip link add $wg type wireguard 2>/dev/null || setsid wireguard-go $wg >/dev/null 2>&1 || { echo "the kernel has no WireGuard, and wireguard-go is missing or failed" >&2; exit 1; }
        wg show $wg >/dev/null

        """;

    /// <summary>Removes the tunnels.</summary>
    public const string Remove = "ip -n $so link del $wg 2>/dev/null || :\n";

    /// <summary>Checks that WireGuard works and prints the public key, creating the private key if needed.</summary>
    /// <remarks>wg gets only pipes: Ubuntu's AppArmor profile denies it our files, even inherited ones.</remarks>
    public const string Key = $$"""
        command -v wg >/dev/null || { echo "the program wg is missing" >&2; exit 1; }
        if ! ip -n $so link show $wg >/dev/null 2>&1; then
        {{Device}}ip link del $wg
        fi
        if [ ! -s "$key" ]; then
          umask 077
          secret=$(wg genkey)
          echo "$secret" >"$key.new"
          mv "$key.new" "$key"
        fi
        cat "$key" | wg pubkey

        """;

    /// <summary>Creates missing devices. The kernel removes vx1 together with the WireGuard device.</summary>
    public static string Restore(RouterConfig now) => !now.Self.IsEncrypting ? Remove : $$"""
        name='node {{now.Self.Number}} {{now.Self.Mtu}}'
        case "$(ip -n $so link show vx1 2>/dev/null)" in
        *"alias node {{now.Self.Number}} "*) ;;
        *)
        {{Remove}}{{Device}}ip link set $wg netns $so
        ip -n $so link set $wg mtu {{now.Self.Mtu - Mesh.EncryptionOverhead + Mesh.Overhead}} up
        ip -n $so addr add {{Mesh.TunnelEnd(now.Self.Number)}}/32 dev $wg
        ip -n $so route replace {{Mesh.Tunnels}} dev $wg
        ip -n $so link add vx1 address {{Mesh.Mac(now.Self.Number)}} mtu {{now.Self.Mtu - Mesh.EncryptionOverhead}} type vxlan id {{RouterTables.MeshId}} local {{Mesh.TunnelEnd(now.Self.Number)}} dstport {{OverlayNetworking.DefaultPort}} nolearning dev $wg
        ip -n $so addr add {{Mesh.EncryptedHop(now.Self.Number)}}/32 dev vx1
        ip -n $so link set vx1 alias "$name" up
        ip -n $so route replace {{Mesh.EncryptedHops}} dev vx1
        ;;
        esac
        ip -n $so link set $wg mtu {{now.Self.TunnelMtu + Mesh.Overhead}}
        ip -n $so link set vx1 mtu {{now.Self.TunnelMtu}} alias "$name"
        { printf '[Interface]\nListenPort = {{Mesh.EncryptionPort(now.Self.Port)}}\nPrivateKey = '; cat "$key" -; } <<E | nsenter --net=/run/netns/$so wg syncconf $wg /dev/stdin
        {{string.Concat(now.Peers.Keys.Select(now.Peers.Find))}}E

        """;

    /// <summary>Updates the WireGuard peers; empty when nothing has changed.</summary>
    public static string Change(RouterChange change)
    {
        var come = string.Concat(change.Peers.Select(p => p.New));
        var gone = string.Concat(change.Peers.Where(p => p.New is null).Select(p => $"peer {p.Key} remove\n"));
        return (come.Length > 0 ? $"cat <<E | nsenter --net=/run/netns/$so wg addconf $wg /dev/stdin\n{come}E\n" : "")
            + (gone.Length > 0 ? $"nsenter --net=/run/netns/$so xargs -n 300 wg set $wg <<E\n{gone}E\n" : "");
    }

    /// <summary>A node's peer section. The keepalive starts a handshake at once, so the tunnel works as soon as both ends are configured.</summary>
    public static string Peer(NetworkNode node) => $"""
        [Peer]
        PublicKey = {node.EncryptionKey.ToBase64()}
        AllowedIPs = {Mesh.TunnelEnd(node.Number)}/32
        {EndpointOf(node)}PersistentKeepalive = 25

        """;

    // Without one, WireGuard keeps the endpoint that it has learned.
    private static string EndpointOf(NetworkNode node) =>
        node.PathOf(isTunnel: true).Target() is { } target ? $"Endpoint = {target}\n" : "";
}
