namespace SwarmOrleans.Agent.Networks;

/// <summary>The backends of one pool by their avoidance. Only the least avoided ones are members (NET-16).</summary>
internal sealed class PoolRanks
{
    private readonly Dictionary<string, int>?[] _ranks = new Dictionary<string, int>?[(int)Avoidance.Suspected + 1];

    public bool IsEmpty => Best < 0;

    private int Best => Array.FindIndex(_ranks, claims => claims?.Count > 0);

    /// <summary>Adds a claim with a count of 1, and removes one with -1.</summary>
    /// <returns>The resulting changes in the claims of members.</returns>
    public List<(string Address, int Count)> Count(string address, Avoidance avoidance, int count)
    {
        var rank = (int)avoidance;
        var before = Best;
        (_ranks[rank] ??= []).AddCount(address, count);
        var after = Best;
        if (rank != before && rank != after)
        {
            return [];
        }

        List<(string, int)> changes = [(address, count)];
        var displaced = count > 0 ? before : after;
        if (displaced > rank)
        {
            changes.AddRange(_ranks[displaced]!.Select(claim => (claim.Key, -count * claim.Value)));
        }

        return changes;
    }
}
