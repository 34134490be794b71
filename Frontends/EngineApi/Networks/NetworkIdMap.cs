using System.Text.Json.Nodes;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.EngineApi.Networks;

/// <summary>The engine's local copy of a swarm network.</summary>
internal sealed record NetworkCopy(string SwarmId, string EngineId, string Name);

/// <summary>Translates between the ids of swarm networks and the ids that the engine gave its local copies, so that clients see only the former.</summary>
internal sealed class NetworkIdMap
{
    private readonly List<(string Id, string Name)> _all;

    /// <param name="networks">The engine's response to <c>GET /networks</c>.</param>
    public NetworkIdMap(JsonNode? networks)
    {
        var listed = (networks as JsonArray ?? []).OfType<JsonObject>().ToList();
        _all = [.. listed.Select(n => ($"{n["Id"]}", $"{n["Name"]}"))];
        Copies = [.. listed.Where(n => SwarmIdOf(n) is not null).Select(n => new NetworkCopy(SwarmIdOf(n)!, $"{n["Id"]}", $"{n["Name"]}"))];
    }

    public IReadOnlyList<NetworkCopy> Copies { get; }

    /// <summary>Null for a network that belongs to the engine.</summary>
    public static string? SwarmIdOf(JsonNode network) => network["Labels"]?[CarriedNetworks.Label]?.ToString();

    /// <summary>Presents a local copy as the swarm network; leaves other networks unchanged.</summary>
    public static JsonNode AsSwarmNetwork(JsonNode network)
    {
        if (SwarmIdOf(network) is { } id)
        {
            (network["Id"], network["Scope"]) = (id, "swarm");
            network["Labels"]!.AsObject().Remove(CarriedNetworks.Label);
            if ($"{network["Driver"]}".StartsWith("swarm-overlay", StringComparison.Ordinal))
            {
                network["Driver"] = "overlay";
            }
        }

        return network;
    }

    /// <summary>
    /// The copy's name for a swarm id or a unique prefix of one; any other reference is returned unchanged. The name stays valid when the agent recreates the copy.
    /// </summary>
    public string ToEngine(string reference) =>
        reference is not ("" or "default") && !_all.Exists(n => n.Name == reference || n.Id.StartsWith(reference, StringComparison.Ordinal))
        && Copies.Where(c => c.SwarmId.StartsWith(reference, StringComparison.Ordinal)).ToList() is [var copy] ? copy.Name : reference;

    /// <summary>Replaces the ids of copies in a JSON text.</summary>
    public string ToSwarm(string json) =>
        Copies.Aggregate(json, (text, copy) => text.Replace($"\"{copy.EngineId}\"", JsonValue.Create(copy.SwarmId).ToJsonString(), StringComparison.Ordinal));

    /// <summary>Translates the body of a request that creates a container or connects one to a network.</summary>
    public void ToEngine(JsonObject body)
    {
        if (body["HostConfig"] is JsonObject host && host["NetworkMode"] is JsonValue mode && mode.TryGetValue<string>(out var network))
        {
            host["NetworkMode"] = ToEngine(network);
        }

        RemoveSwarmId(body["EndpointConfig"]);
        if (body["NetworkingConfig"] is JsonObject networking && networking["EndpointsConfig"] is JsonObject endpoints)
        {
            var given = endpoints.ToList();
            endpoints.Clear();
            foreach (var (reference, endpoint) in given)
            {
                RemoveSwarmId(endpoint);
                endpoints[ToEngine(reference)] = endpoint;
            }
        }
    }

    // Tools that recreate a container send back the endpoints that they inspected.
    private void RemoveSwarmId(JsonNode? endpoint)
    {
        if (endpoint is JsonObject settings && Copies.Any(c => c.SwarmId == settings["NetworkID"]?.ToString()))
        {
            settings.Remove("NetworkID");
        }
    }
}
