namespace SwarmOrleans.Contracts;

/// <summary>The built-in networks of every Docker engine. The swarm has objects for them so that services can refer to them; users cannot create or remove them.</summary>
public static class PredefinedNetworks
{
    /// <summary>Label of their objects; engines go by it.</summary>
    public const string Label = "com.docker.swarm.predefined";

    /// <summary>Names, and the drivers that engines call them by.</summary>
    public static readonly IReadOnlyList<(string Name, string Driver)> All = [("bridge", "bridge"), ("host", "host"), ("none", "null")];

    /// <summary>It is one of them.</summary>
    public static bool IsPredefined(this Network network)
    {
        ArgumentNullException.ThrowIfNull(network);
        return network.Spec?.Annotations?.Labels.ContainsKey(Label) == true;
    }
}
