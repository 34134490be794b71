using System.Net;
using System.Text.Json.Serialization;

namespace SwarmOrleans.Agent.Networks;

/// <summary>Everything that the agent tells the network daemon. It is a file, so the daemon works while the agent is down.</summary>
internal sealed class DaemonConfig
{
    /// <summary>The overlay networks of this node, in DNS search order.</summary>
    public List<DaemonNetwork> Networks { get; set; } = [];

    /// <summary>Changes whenever the router's namespace may have been recreated; empty while there is no router.</summary>
    public string RouterEpoch { get; set; } = "";

    /// <summary>The containers of an unconverted node, by address.</summary>
    public Dictionary<string, MacvlanClient> MacvlanClients { get; set; } = [];
}

/// <summary>An overlay network as the network daemon needs it.</summary>
internal sealed class DaemonNetwork
{
    public string Id { get; set; } = "";

    public string Name { get; set; } = "";

    /// <summary>The gateway address of each subnet.</summary>
    public Dictionary<string, string> Gateways { get; set; } = [];

    public int Mtu { get; set; }

    /// <inheritdoc cref="DnsRecords.Names"/>
    public Dictionary<string, string[]> Names { get; set; } = [];

    /// <inheritdoc cref="DnsRecords.Pointers"/>
    public Dictionary<string, string> Pointers { get; set; } = [];

    /// <summary>Router addresses of the nodes that need <see cref="StandaloneNameQueries"/>.</summary>
    public string[] PolledNodes { get; set; } = [];

    /// <summary>Null if the address is not in this network.</summary>
    public string? GatewayOf(IPAddress address)
    {
        foreach (var (subnet, gateway) in Gateways)
        {
            if (IPNetwork.Parse(subnet).Contains(address))
            {
                return gateway;
            }
        }

        return null;
    }
}

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(DaemonConfig))]
[JsonSerializable(typeof(List<DriverEndpoint>))]
[JsonSerializable(typeof(DriverRequest))]
[JsonSerializable(typeof(Dictionary<string, string>))]
internal sealed partial class DaemonJson : JsonSerializerContext;
