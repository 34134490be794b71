using System.Globalization;
using System.Text.RegularExpressions;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>The numbered rows and files that each volume should have, and what a restore may do to them.</summary>
internal sealed partial class LossLedger(IEnumerable<string> volumes)
{
    private readonly List<DateTimeOffset> _times = [];
    private readonly HashSet<int> _rolledBack = [];

    // By restore, what its volumes had before it.
    private readonly List<Dictionary<string, HashSet<int>>> _former = [];

    public Dictionary<string, HashSet<int>> Expected { get; } = volumes.ToDictionary(v => v, _ => new HashSet<int>());

    public int NextNumber => _times.Count + 1;

    public bool CanUndo => _former.Count > 0;

    /// <summary>Notes that the next number was acknowledged just now.</summary>
    public void Add(string volume)
    {
        _times.Add(TimeProvider.System.GetUtcNow());
        Expected[volume].Add(_times.Count);
    }

    /// <summary>Notes that a disk has gone back behind the swarm's back. Its backups still have those items.</summary>
    public void RollBack(string volume, HashSet<int> kept)
    {
        _rolledBack.UnionWith(Expected[volume].Except(kept));
        Expected[volume] = kept;
    }

    /// <summary>Compares the volumes with what the output of a restore had announced.</summary>
    /// <returns>By volume, the time since which it was said to lose its data.</returns>
    public Dictionary<string, DateTimeOffset> Restored(string output, Dictionary<string, HashSet<int>> found)
    {
        var announced = Loss().Matches(output).ToDictionary(
            match => match.Groups["volume"].Value,
            match => DateTimeOffset.Parse(match.Groups["time"].Value, CultureInfo.InvariantCulture));
        foreach (var (volume, items) in found)
        {
            if (!announced.TryGetValue(volume, out var since))
            {
                Assert.Equal(Expected[volume].Order(), items.Order());
            }
            else if (!output.Contains($"volume {volume} gets content that the restore", StringComparison.Ordinal))
            {
                Assert.DoesNotContain(Expected[volume].Except(items), number => _times[number - 1] < since);
                Assert.Empty(items.Except(Expected[volume]).Except(_rolledBack));
            }
        }

        Replace(announced.Keys, found);
        return announced;
    }

    /// <summary>Compares the volumes that are swapped back with what they had before their last restore.</summary>
    public void Undone(string output, Dictionary<string, HashSet<int>> found)
    {
        var swapped = found.Keys.Where(v => output.Contains($"{v}: swapped back", StringComparison.Ordinal)).ToList();
        foreach (var (volume, items) in found)
        {
            var expected = swapped.Contains(volume) ? _former.FindLast(f => f.ContainsKey(volume))! : Expected;
            Assert.Equal(expected[volume].Order(), items.Order());
        }

        Replace(swapped, found);
    }

    /// <summary>Notes a restore of these volumes, after which all have what was found.</summary>
    public void Replace(IEnumerable<string> restored, Dictionary<string, HashSet<int>> found)
    {
        _former.Add(restored.ToDictionary(volume => volume, volume => Expected[volume].ToHashSet()));
        foreach (var (volume, items) in found)
        {
            Expected[volume] = items;
        }
    }

    [GeneratedRegex(@"^(?<volume>shop_\w+) .*loses .*what was written since (?<time>[^.]+)\.$", RegexOptions.Multiline)]
    private static partial Regex Loss();
}
