namespace SwarmOrleans.Agent.Networks;

/// <summary>The entries in which a <see cref="RouterConfig"/> differs from an earlier one.</summary>
internal sealed class RouterChange
{
    public required RouterSelf OldSelf { get; init; }

    public required List<Changed<string, RouterPart>> Parts { get; init; }

    public required List<Changed<(string Set, string Key), string>> Inside { get; init; }

    public required List<Changed<(string Set, string Key), string>> Outside { get; init; }

    public required List<Changed<(BackendPool Pool, string Address), string>> Members { get; init; }

    public required List<Changed<string, string>> UdpBackends { get; init; }

    public required List<Changed<string, BackendPool>> VirtualIps { get; init; }

    public required List<Changed<(string Protocol, uint Number), PublishedPort>> Ports { get; init; }

    public required List<Changed<string, string>> Peers { get; init; }

    public required List<Changed<string, PeerLink>> Links { get; init; }

    public required List<Changed<string, string>> Unreachable { get; init; }

    public required List<Changed<string, string>> Replaced { get; init; }
}
