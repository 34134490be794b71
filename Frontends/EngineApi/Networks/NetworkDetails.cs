using System.Text.Json.Nodes;
using Google.Protobuf.WellKnownTypes;
using Microsoft.AspNetCore.Http;
using SwarmOrleans.Compose.Stacks;
using SwarmOrleans.Contracts;
using SwarmOrleans.EngineApi.Http;

namespace SwarmOrleans.EngineApi.Networks;

/// <summary>The fields that only the inspection of a network has: its peers, services and address usage.</summary>
internal sealed class NetworkDetails(SwarmClients swarm, Network network)
{
    // Docker counts the network's, the gateway's and the broadcast address as used.
    private const ulong ReservedAddresses = 3;

    public async Task<Dictionary<string, JsonNode>> ReadAsync(HttpContext context)
    {
        var options = new Grpc.Core.CallOptions(cancellationToken: context.RequestAborted);
        var nodes = (await swarm.Control.ListNodesAsync(new(), options)).Nodes.ToDictionary(node => node.Id);
        var tasks = (await swarm.Control.ListTasksAsync(new(), options)).Tasks;
        var members = new NetworkMembers(network, nodes.Values, tasks);
        var fields = new Dictionary<string, JsonNode>();
        if (members.Peers.Any())
        {
            fields["Peers"] = new JsonArray([.. members.Peers.Select(PeerOf)]);
        }

        if (context.Request.Query.IsTrue("verbose") && members.Tasks.Any(task => task.ServiceId.Length > 0))
        {
            var services = (await swarm.Control.ListServicesAsync(new(), options)).Services;
            fields["Services"] = ServicesOf(services, members, nodes);
        }

        if (context.Version() > ApiVersion.Legacy)
        {
            var request = new GetNetworkRequest { NetworkId = network.Id, Appdata = Any.Pack(new AddressUsage()) };
            var extra = (await swarm.Control.GetNetworkAsync(request, options)).Network.Extra;
            if (extra?.Is(AddressUsage.Descriptor) == true)
            {
                fields["Status"] = StatusOf(extra.Unpack<AddressUsage>());
            }
        }

        return fields;
    }

    private static JsonObject PeerOf(Node node) =>
        new() { ["Name"] = node.Description?.Hostname, ["IP"] = NetworkMembers.AddressOf(node) };

    private static JsonObject StatusOf(AddressUsage usage)
    {
        var subnets = new JsonObject();
        foreach (var subnet in usage.Subnets)
        {
            subnets[subnet.Subnet] = new JsonObject
            {
                ["IPsInUse"] = subnet.InUse + ReservedAddresses,
                ["DynamicIPsAvailable"] = subnet.Capacity - Math.Min(subnet.InUse, subnet.Capacity),
            };
        }

        return new JsonObject { ["IPAM"] = new JsonObject { ["Subnets"] = subnets } };
    }

    private JsonObject ServicesOf(IEnumerable<Service> services, NetworkMembers members, Dictionary<string, Node> nodes)
    {
        var tasks = members.Tasks.ToLookup(task => task.ServiceId);
        var found = new JsonObject();
        foreach (var service in services.Where(service => tasks.Contains(service.Id)))
        {
            var ports = (service.Endpoint?.Ports ?? [])
                .Where(port => network.Spec.Ingress && port.PublishMode == PortConfig.Types.PublishMode.Ingress)
                .Select(port => $"Target: {port.TargetPort}, Publish: {port.PublishedPort}");
            found[service.Spec.Annotations.Name] = new JsonObject
            {
                ["VIP"] = members.AddressOf(service),
                ["Ports"] = new JsonArray([.. ports]),
                ["LocalLBIndex"] = 0,
                ["Tasks"] = new JsonArray([.. tasks[service.Id].Select(TaskOf)]),
            };
        }

        return found;

        JsonObject TaskOf(SwarmTask task) => new()
        {
            ["Name"] = $"{task.ServiceAnnotations?.Name}.{(task.Slot == 0 ? task.NodeId : task.Slot)}.{task.Id}",
            ["EndpointID"] = "",
            ["EndpointIP"] = members.AddressOf(task),
            ["Info"] = new JsonObject { ["Host IP"] = NetworkMembers.AddressOf(nodes.GetValueOrDefault(task.NodeId)) },
        };
    }
}
