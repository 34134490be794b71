using System.Text.Json;
using System.Text.RegularExpressions;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using SwarmOrleans.Contracts;
using SwarmOrleans.EngineApi.Engines;
using SwarmOrleans.EngineApi.Http;
using SwarmOrleans.EngineApi.Shapes;

namespace SwarmOrleans.EngineApi.Endpoints;

/// <summary><c>/networks</c>: those of the swarm, and those of the local engine if there is one.</summary>
internal sealed class NetworkEndpoints(SwarmClients swarm, Lookup lookup, ILocalNode self, EnginePassage? engine)
{
    private const string Predefined = "com.docker.swarm.predefined";
    private const string Swarm = "swarm";
    private const string Overlay = "overlay";
    private const string Bridge = "bridge";

    private static readonly TimeSpan MatchTimeout = TimeSpan.FromMilliseconds(100);

    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapGet("/networks", ListAsync);
        routes.MapPost("/networks/create", CreateAsync);
        routes.MapGet("/networks/{id}", GetAsync);
        routes.MapDelete("/networks/{id}", RemoveAsync);
    }

    private async Task ListAsync(HttpContext context)
    {
        var filters = Filters.Of(context.Request.Query, "id", "name", "driver", "label", "scope", "type", "dangling");
        var version = context.Version();
        using var local = await OfEngineAsync(context);
        var networks = self.AnswersForSwarm ? await OfSwarmAsync(filters, context.RequestAborted) : [];
        await context.WriteListAsync(
            networks.Select(n => (Action<Utf8JsonWriter>)(json => NetworkShapes.Network.Write(json, n, version)))
                .Concat(local?.RootElement.EnumerateArray().Where(n => !IsOfSwarm(n) && !IsCarried(n)).Select(n => (Action<Utf8JsonWriter>)n.WriteTo) ?? []),
            (json, write) => write(json));
    }

    // Where the engine itself is part of a swarm, it lists that one's networks too.
    private static bool IsOfSwarm(JsonElement network) => network.TryGetProperty("Scope", out var scope) && scope.ValueEquals(Swarm);

    // What this node's agent has made there for its tasks; on a manager the network itself is in the list.
    private bool IsCarried(JsonElement network) => self.AnswersForSwarm
        && network.TryGetProperty("Labels", out var labels) && labels.ValueKind == JsonValueKind.Object && labels.TryGetProperty(CarriedNetworks.Label, out _);

    private async Task<JsonDocument?> OfEngineAsync(HttpContext context) => engine is null || context.Connection.ClientCertificate is not null
        ? null
        : await engine.Engine.TryGetAsync($"/networks{context.Request.QueryString}", context.RequestAborted);

    private async Task<IEnumerable<Network>> OfSwarmAsync(Filters filters, CancellationToken cancellationToken)
    {
        var answer = await swarm.Control.ListNetworksAsync(
            new ListNetworksRequest { Filters = new() { IdPrefixes = { filters["id"] }, Labels = { filters.Labels("label").ToDictionary() } } },
            cancellationToken: cancellationToken);
        return answer.Networks.Where(n => !n.PendingDelete
            && !n.Spec.Annotations.Labels.ContainsKey(Predefined)
            && Matches(filters["name"], name => HasName(n, name))
            && Matches(filters["driver"], driver => (n.Spec.DriverConfig?.Name is { Length: > 0 } own ? own : Overlay) == driver)
            && Matches(filters["scope"], scope => scope == Swarm)
            && Matches(filters["type"], type => type == "custom"));
    }

    private async Task GetAsync(HttpContext context)
    {
        if (await FindAsync(context) is not { } network)
        {
            await engine!.PassAsync(context);
            return;
        }

        await context.WriteAsync(json =>
        {
            json.WriteStartObject();
            NetworkShapes.Network.WriteMembers(json, network, context.Version());
            json.WriteStartObject("Containers");
            json.WriteEndObject();
            json.WriteEndObject();
        });
    }

    // Null when the engine is to be asked.
    private async Task<Network?> FindAsync(HttpContext context)
    {
        var scope = context.Request.Query["scope"].ToString();
        try
        {
            return scope is not ("" or Swarm) ? throw ApiException.NotFound($"network {context.Id()} not found in scope {scope}")
                : self.AnswersForSwarm ? await lookup.NetworkAsync(context.Id(), context.RequestAborted)
                : throw NotManager.Refusal(self);
        }
        catch (ApiException e) when (engine is not null && scope != Swarm && e.Status != StatusCodes.Status400BadRequest)
        {
            return null;
        }
    }

    private async Task CreateAsync(HttpContext context)
    {
        context.Request.EnableBuffering();
        var creation = await context.ReadAsync(NetworkShapes.Creation, new NetworkCreation());
        var driver = creation.Spec.DriverConfig;
        if (driver.Name.Length == 0)
        {
            // An engine makes a bridge of its own then.
            driver.Name = engine is null || creation.Scope == Swarm ? Overlay : Bridge;
        }

        if (driver.Name != Overlay && creation.Scope != Swarm && engine is not null)
        {
            context.Request.Body.Position = 0;
            await engine.PassAsync(context);
            return;
        }
        else if (driver.Name != Overlay && creation.Scope != Swarm)
        {
            throw ApiException.BadRequest($"Driver: a network of driver {driver.Name} belongs to one engine; the swarm makes those of driver {Overlay} or scope {Swarm}");
        }

        if (!self.AnswersForSwarm)
        {
            throw NotManager.Refusal(self);
        }

        var created = await CreateAsync(creation.Spec, context.RequestAborted);
        await context.WriteAsync(
            json =>
            {
                json.WriteStartObject();
                json.WriteString("Id", created.Network.Id);
                json.WriteString("Warning", "");
                json.WriteEndObject();
            },
            StatusCodes.Status201Created);
    }

    // An engine looks for the name itself, before it asks the swarm.
    private async Task<CreateNetworkResponse> CreateAsync(NetworkSpec spec, CancellationToken cancellationToken)
    {
        try
        {
            return await swarm.Control.CreateNetworkAsync(new CreateNetworkRequest { Spec = spec }, cancellationToken: cancellationToken);
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.AlreadyExists && !spec.Ingress)
        {
            throw new ApiException(StatusCodes.Status409Conflict, $"network with name {spec.Annotations.Name} already exists");
        }
    }

    private async Task RemoveAsync(HttpContext context)
    {
        if (await FindAsync(context) is not { } network)
        {
            await engine!.PassAsync(context);
            return;
        }

        await swarm.Control.RemoveNetworkAsync(new RemoveNetworkRequest { NetworkId = network.Id }, cancellationToken: context.RequestAborted);
        await context.Done(StatusCodes.Status204NoContent);
    }

    private static bool Matches(IReadOnlyList<string> values, Func<string, bool> matches) => values.Count == 0 || values.Any(matches);

    // Part of the name, or a regular expression.
    private static bool HasName(Network network, string pattern)
    {
        var name = network.Spec.Annotations.Name;
        if (name.Contains(pattern, StringComparison.Ordinal))
        {
            return true;
        }

        try
        {
            return Regex.IsMatch(name, pattern, RegexOptions.NonBacktracking, MatchTimeout);
        }
        catch (Exception e) when (e is ArgumentException or NotSupportedException or RegexMatchTimeoutException)
        {
            return false;
        }
    }
}
