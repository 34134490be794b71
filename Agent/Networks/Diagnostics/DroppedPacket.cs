using System.Text.RegularExpressions;

namespace SwarmOrleans.Agent.Networks;

/// <summary>A packet that another program's rule has dropped.</summary>
/// <param name="Table">The rule's table, such as <c>inet firewalld</c>.</param>
/// <param name="Chain">Its chain.</param>
/// <param name="Sender">Address that the packet came from.</param>
/// <param name="Target">Where it was to go: <c>tcp port 80</c>, or an address where packets have no ports.</param>
internal sealed partial record DroppedPacket(string Table, string Chain, string Sender, string Target)
{
    /// <summary>One for each chain that drops, out of what <c>nft monitor trace</c> prints.</summary>
    public static IReadOnlyList<DroppedPacket> Parse(string trace)
    {
        var packets = new Dictionary<string, (string Sender, string Target)>();
        var found = new List<DroppedPacket>();
        foreach (var line in trace.Split('\n'))
        {
            if (Packet().Match(line) is { Success: true } packet)
            {
                var port = Port().Match(line);
                packets[packet.Groups["id"].Value] =
                    (packet.Groups["sender"].Value, port.Success ? $"{port.Groups["protocol"].Value} port {port.Groups["number"].Value}" : packet.Groups["target"].Value);
            }
            else if (Drop().Match(line) is { Success: true } drop && packets.TryGetValue(drop.Groups["id"].Value, out var dropped))
            {
                found.Add(new DroppedPacket(drop.Groups["table"].Value, drop.Groups["chain"].Value, dropped.Sender, dropped.Target));
            }
        }

        return [.. found.Where(d => !d.Table.Contains(RouterTables.Name, StringComparison.Ordinal)).DistinctBy(d => (d.Table, d.Chain))];
    }

    [GeneratedRegex(@"^trace id (?<id>\w+) .* packet: .*\bip saddr (?<sender>\S+) ip daddr (?<target>\S+)")]
    private static partial Regex Packet();

    [GeneratedRegex(@" (?<protocol>tcp|udp) dport (?<number>\d+)")]
    private static partial Regex Port();

    [GeneratedRegex(@"^trace id (?<id>\w+) (?<table>\w+ \S+) (?<chain>\S+) (policy drop|rule .*\(verdict drop\))")]
    private static partial Regex Drop();
}
