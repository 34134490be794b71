namespace SwarmOrleans.Web.Pages;

/// <summary>Identifies a page. Equal requests render the same HTML.</summary>
/// <param name="Path">As <c>/services/ID</c>.</param>
/// <param name="Query">With its question mark, or empty.</param>
/// <param name="IsOperator">Whether it offers to change the swarm.</param>
/// <param name="Stacks">The stacks that it is limited to, separated by spaces; null for the whole swarm.</param>
internal sealed record PageRequest(string Path, string Query, bool IsOperator, string? Stacks)
{
    /// <summary>Viewers who may see processes share no page with those who may not.</summary>
    public bool MayExec { get; init; }
}

/// <summary>A page's title, component and parameters.</summary>
/// <param name="Title">Of the window.</param>
/// <param name="Component">What writes it.</param>
/// <param name="Parameters">What that is given.</param>
internal sealed record PageContent(string Title, Type Component, Dictionary<string, object?> Parameters)
{
    public int Status { get; init; } = 200;

    /// <summary>Whether the page updates live.</summary>
    public bool IsLive { get; init; } = true;

    /// <summary>When to render again without a change; null for never.</summary>
    public TimeSpan? RefreshAfter { get; init; }

    /// <summary>Lets a page that is expensive to render skip a refresh that no change has caused.</summary>
    public Func<CancellationToken, Task<bool>>? IsCurrent { get; init; }

    /// <summary>An earlier refresh after each change, for events that are recorded a little later.</summary>
    public TimeSpan? RefreshAfterChange { get; init; }
}
