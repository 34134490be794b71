namespace SwarmOrleans.Agent.Networks;

/// <summary>A change of one network's DNS records, as the agent appends it to the daemon's configuration.</summary>
internal sealed class DnsChange
{
    public string NetworkId { get; set; } = "";

    /// <summary>Addresses by lower-case name.</summary>
    public Dictionary<string, string[]> Added { get; set; } = [];

    /// <inheritdoc cref="Added"/>
    public Dictionary<string, string[]> Removed { get; set; } = [];

    /// <summary>Container names by address; null for an address that has lost its name.</summary>
    public Dictionary<string, string?> Pointers { get; set; } = [];
}
