namespace SwarmOrleans.Hosting;

/// <summary>The options of a route.</summary>
public sealed class SwarmRouteOptions
{
    /// <summary>Only requests below this path take the route.</summary>
    public string? Path { get; set; }

    /// <summary>The task gets requests without that path.</summary>
    public bool StripPrefix { get; set; }

    /// <summary>A cookie keeps each client on one task, as SignalR needs.</summary>
    public bool Sticky { get; set; }

    /// <summary>The route has no certificate, and no redirect to HTTPS.</summary>
    public bool PlainHttp { get; set; }

    /// <summary>Responses of text are compressed.</summary>
    public bool Compress { get; set; }

    /// <summary>A host, path or URL to which all requests are redirected.</summary>
    public string? Redirect { get; set; }

    /// <summary>A parameter with htpasswd lines. Clients need one of its passwords.</summary>
    public IResourceBuilder<ParameterResource>? BasicAuth { get; set; }

    /// <summary>HOST/PATH of the route that authenticates each request.</summary>
    public string? ForwardAuth { get; set; }

    /// <summary>The request headers that only authentication may set.</summary>
    public IList<string> AuthHeaders { get; } = [];

    /// <summary>The addresses or CIDR ranges of the clients; empty for all.</summary>
    public IList<string> Allow { get; } = [];
}
