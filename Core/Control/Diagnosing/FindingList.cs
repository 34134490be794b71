using System.Globalization;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Control;

/// <summary>Collects findings. A finding that many nodes share is reported once.</summary>
internal sealed class FindingList
{
    // Up to this many identical findings are listed separately.
    private const int MaxAlike = 5;

    private readonly List<Finding> _all = [];

    /// <summary>The findings in insertion order.</summary>
    public IReadOnlyList<Finding> All
    {
        get
        {
            var alike = _all.GroupBy(f => (f.Text, f.Remedy)).Where(g => g.Count() > MaxAlike).ToDictionary(g => g.Key, g => g.ToList());
            var merged = new List<Finding>();
            foreach (var finding in _all)
            {
                if (!alike.TryGetValue((finding.Text, finding.Remedy), out var group))
                {
                    merged.Add(finding);
                }
                else if (group[0] == finding)
                {
                    merged.Add(new Finding(finding) { Text = $"{finding.Text}; also on {group.Count - 1} other nodes" });
                }
            }

            return merged;
        }
    }

    public void Add(string nodeId, string hostname, string text, string remedy) =>
        _all.Add(new Finding { NodeId = nodeId, Hostname = hostname, Text = text, Remedy = remedy });

    public static string Seconds(TimeSpan time) => string.Create(CultureInfo.InvariantCulture, $"{time.TotalSeconds:0.0##} s");
}
