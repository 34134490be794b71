namespace SwarmOrleans.Compose.Building;

/// <summary>What is known about a local image that would replace a deployed build. Pure.</summary>
/// <param name="BuiltFrom">The commit of its build; empty if that is unknown.</param>
/// <param name="Checkout">The commit of its context now; empty without Git.</param>
/// <param name="TaggedAt">When it was created or last tagged.</param>
internal sealed record BuildOrigin(string BuiltFrom, string Checkout, DateTimeOffset TaggedAt)
{
    private const string Dirty = "-dirty";

    /// <summary>When the checkout's commit was made.</summary>
    public DateTimeOffset? CommittedAt { get; init; }

    /// <summary>When the deployed build was pushed.</summary>
    public DateTimeOffset? DeployedAt { get; init; }

    /// <summary>Where commits do not tell, only a recent image is taken to be meant for this deployment.</summary>
    public bool IsLeftover()
    {
        if (BuiltFrom.Length == 0 || Checkout.Length == 0)
        {
            return TaggedAt < DeployedAt || TaggedAt < CommittedAt;
        }

        if (BuiltFrom != Checkout && BuiltFrom + Dirty != Checkout)
        {
            return true;
        }

        return Checkout.EndsWith(Dirty, StringComparison.Ordinal) && TaggedAt < DeployedAt;
    }
}
