using SwarmOrleans.Contracts;

namespace SwarmOrleans.Daemon.Joining;

/// <summary>What an operator must know of a node that has just joined. Pure.</summary>
internal static class JoinWarnings
{
    // Private, shared (carrier-grade NAT, and VPNs such as Tailscale), loopback and link-local addresses.
    private static readonly string[] NotPublic =
        ["10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "100.64.0.0/10", "127.0.0.0/8", "169.254.0.0/16"];

    public static IEnumerable<string> Of(Node node, bool encryptsNetworks)
    {
        var description = node.Description ?? new NodeDescription();
        if (description.LacksEngine)
        {
            yield return "this node has no Docker engine, so it cannot run containers; swarmd uses one once it starts";
        }
        else if (description.RunsProcesses())
        {
            yield break;
        }

        if (description.EngineConfinement.Length > 0)
        {
            yield return $"this node has a {description.EngineConfinement} Docker engine, where overlay networks, "
                + "secrets and bind mounts may fail; use that of the package docker.io or docker-ce";
        }

        if (description.OverlayProblem.Length > 0)
        {
            yield return $"this node has no overlay networking: {description.OverlayProblem}";
        }

        if (encryptsNetworks && description.NetworkOffer?.EncryptionKey.IsEmpty == true)
        {
            yield return "this swarm encrypts its networks, and this node lacks WireGuard; "
                + "install wireguard-tools, and the kernel module or wireguard-go";
        }

        var address = description.NetworkOffer?.Address is { Length: > 0 } offered ? offered : node.Status?.Addr ?? "";
        if (!IsPublic(address))
        {
            yield break;
        }

        if (encryptsNetworks)
        {
            yield return "routes and published ports reach tasks on other nodes unencrypted, over the public address "
                + $"{address}; pass a private one as --data-path-addr";
        }
        else
        {
            yield return $"overlay traffic crosses the public address {address} unencrypted; pass a private one as "
                + "--data-path-addr, or run: swarmctl cluster update default --encrypt-networks";
        }
    }

    private static bool IsPublic(string text) => Subnet.TryParseAddress(text) is { } address
        && !Array.Exists(NotPublic, range => Subnet.TryParse(range)!.Value.Contains(address));
}
