using System.Buffers.Binary;
using System.Globalization;
using System.Numerics;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Networks;

/// <summary>The host's IPv4 routing table, in the format of <c>/proc/net/route</c>.</summary>
internal static class HostRoutes
{
    private const int Device = 0, Destination = 1, Mask = 7;

    // Private ranges, because common firewall recipes for Docker protect private destinations only.
    private static readonly Subnet[] Uplinks = Array.ConvertAll(["172.31.255.252/30", "192.168.255.252/30", "10.255.255.252/30"], (string s) => Subnet.TryParse(s)!.Value);

    public static string[] Read() => File.ReadAllLines("/proc/self/net/route");

    /// <summary>The host's routes that overlap the network, such as <c>eth0 (10.0.1.0/24)</c>. Tasks on the network cannot reach those hosts.</summary>
    public static IReadOnlyList<string> Clashes(LocalNetwork network, IEnumerable<string> lines) =>
    [
        .. Parse(lines).Where(r => !r.Device.StartsWith("so-", StringComparison.Ordinal) && network.Subnets.Any(r.Subnet.Overlaps))
            .Select(r => $"{r.Device} ({r.Subnet})").Distinct(),
    ];

    /// <summary>The subnet between host and router: the one in use, else the first that no route overlaps.</summary>
    public static Subnet ChooseUplink(IEnumerable<string> lines)
    {
        var routes = Parse(lines).ToList();
        return Uplinks.OrderByDescending(u => routes.Contains(("so-up", u))).ThenBy(u => routes.Exists(r => r.Subnet.Overlaps(u))).First();
    }

    // Skips the heading and the default route.
    private static IEnumerable<(string Device, Subnet Subnet)> Parse(IEnumerable<string> lines)
    {
        foreach (var words in lines.Select(l => l.Split('\t', StringSplitOptions.TrimEntries)).Where(w => w.Length > Mask))
        {
            if (TryParse(words[Destination]) is { } first && TryParse(words[Mask]) is { } bits and > 0)
            {
                yield return (words[Device], Subnet.Of(first, BitOperations.PopCount(bits)));
            }
        }
    }

    // The kernel prints the address's four bytes as a number in host byte order.
    private static uint? TryParse(string text) => uint.TryParse(text, NumberStyles.HexNumber, CultureInfo.InvariantCulture, out var number)
        ? BitConverter.IsLittleEndian ? BinaryPrimitives.ReverseEndianness(number) : number
        : null;
}
