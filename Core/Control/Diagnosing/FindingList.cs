using System.Globalization;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Control;

/// <summary>Collects findings. What many nodes have in common becomes one.</summary>
internal sealed class FindingList
{
    // So many may say the same on their own.
    private const int MaxAlike = 5;

    private readonly List<Finding> _all = [];

    /// <summary>All of them, in the order in which they came.</summary>
    public IReadOnlyList<Finding> All
    {
        get
        {
            var alike = _all.GroupBy(f => (f.Text, f.Remedy)).Where(g => g.Count() > MaxAlike).ToDictionary(g => g.Key, g => g.ToList());
            var told = new List<Finding>();
            foreach (var finding in _all)
            {
                if (!alike.TryGetValue((finding.Text, finding.Remedy), out var group))
                {
                    told.Add(finding);
                }
                else if (group[0] == finding)
                {
                    told.Add(new Finding(finding) { Text = $"{finding.Text}; the same on {group.Count - 1} other nodes" });
                }
            }

            return told;
        }
    }

    public void Add(string nodeId, string hostname, string text, string remedy) =>
        _all.Add(new Finding { NodeId = nodeId, Hostname = hostname, Text = text, Remedy = remedy });

    public static string Seconds(TimeSpan time) => string.Create(CultureInfo.InvariantCulture, $"{time.TotalSeconds:0.0##} s");
}
