using System.Text.Json;
using System.Text.Json.Nodes;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.EngineApi.Access;
using SwarmOrleans.EngineApi.Engines;
using SwarmOrleans.EngineApi.Http;
using SwarmOrleans.EngineApi.Mappings;
using SwarmOrleans.EngineApi.Networks;

namespace SwarmOrleans.EngineApi.ClusterVolumes;

/// <summary><c>GET /volumes</c>: the local engine's volumes and, on a manager, the cluster volumes.</summary>
internal sealed class VolumeListEndpoint(SwarmClients swarm, ILocalNode self, LocalEngine? localEngine)
{
    public void Map(IEndpointRouteBuilder routes) => routes.For(Operation.Read).MapGet("/volumes", ListAsync);

    private async Task ListAsync(HttpContext context)
    {
        var filters = Filters.Of(context.Request.Query, "dangling", "driver", "label", "name");
        var local = localEngine.For(context) is { } engine ? await engine.RequestAsync(HttpMethod.Get, $"/volumes{context.Request.QueryString}", context.RequestAborted) : null;
        var warnings = (local?["Warnings"] as JsonArray ?? []).Select(w => $"{w}").ToList();
        List<Volume> cluster = [];
        try
        {
            cluster = VolumeEndpoints.ServesClusterVolumes(context, self) ? await OfSwarmAsync(filters, context.RequestAborted) : [];
        }
        catch (RpcException e) when (local is not null)
        {
            warnings.Add($"cannot list cluster volumes: {e.Status.Detail}");
        }

        await context.WriteAsync(json =>
        {
            json.WriteStartObject();
            json.WriteStartArray("Volumes");
            (local?["Volumes"] as JsonArray ?? []).ToList().ForEach(volume => volume?.WriteTo(json));
            cluster.ForEach(volume => VolumeMappings.Volume.Write(json, volume, context.Version()));
            json.WriteEndArray();
            json.WritePropertyName("Warnings");
            PlainJson.WriteWarnings(json, warnings);
            json.WriteEndObject();
        });
    }

    // A cluster volume is never dangling: cleanup scripts remove what that filter lists.
    private async Task<List<Volume>> OfSwarmAsync(Filters filters, CancellationToken cancellationToken)
    {
        var request = new ListVolumesRequest { Filters = new() { Drivers = { filters["driver"] }, Labels = { filters.LabelMap("label") } } };
        var volumes = filters["dangling"].Any(d => d is "true" or "1") ? [] : (await swarm.Control.ListVolumesAsync(request, cancellationToken: cancellationToken)).Volumes;
        return [.. volumes.Where(v => filters.MatchesPattern("name", v.Spec.Annotations.Name))];
    }
}
