using System.Text.Json.Nodes;

namespace SwarmOrleans.Hosting;

/// <summary>The options of the Aspire dashboard on a swarm.</summary>
public sealed class SwarmDashboardOptions
{
    /// <summary>The host of its route; by default <c>dashboard.DOMAIN</c>.</summary>
    public string? Host { get; set; }

    /// <summary>An image to pull. By default one is built from the dashboard's NuGet package.</summary>
    public string? Image { get; set; }

    /// <summary>The login token. By default one is generated.</summary>
    public IResourceBuilder<ParameterResource>? Token { get; set; }

    /// <summary>Changes its Compose service.</summary>
    public Action<JsonObject>? ConfigureService { get; set; }
}
