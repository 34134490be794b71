namespace SwarmOrleans.Agent.Sessions;

/// <summary>The managers that a node knows, and how good each has been to it (DSP-8). Not safe for several callers at once.</summary>
public sealed class ManagerWeights
{
    /// <summary>The observation for a manager that served well.</summary>
    public const int Good = 10;

    /// <summary>The observation for a manager that failed: it is then used only when there is hardly another.</summary>
    public const int Bad = -10;

    private const int Largest = 256;
    private const double Least = 0.001;

    private readonly Dictionary<string, (string NodeId, int Weight)> _known = [];

    /// <summary>Address and node id of each; the id is empty while only the address is known.</summary>
    public IEnumerable<(string Address, string NodeId)> All => _known.Select(k => (k.Key, k.Value.NodeId));

    /// <summary>The weight of the manager at that address; 0 when it is not known.</summary>
    public int this[string address] => _known.GetValueOrDefault(address).Weight;

    /// <summary>Adds the manager, or moves its weight half of the way to the observation.</summary>
    public void Observe(string address, string nodeId, int observation)
    {
        var middle = (0.5 * observation) + (0.5 * this[address]);
        _known[address] = (nodeId, (int)Math.Ceiling(Math.Clamp(middle, -Largest, Largest)));
    }

    /// <summary>Moves the weight of a manager, if it is still known, half of the way to the observation.</summary>
    public void Observe(string address, int observation)
    {
        if (_known.TryGetValue(address, out var known))
        {
            Observe(address, known.NodeId, observation);
        }
    }

    /// <summary>Forgets all others.</summary>
    public void KeepOnly(IReadOnlySet<string> addresses)
    {
        foreach (var address in _known.Keys.Where(a => !addresses.Contains(a)).ToList())
        {
            _known.Remove(address);
        }
    }

    /// <summary>One of them, by weight; null when there is none.</summary>
    /// <param name="random">Decides.</param>
    /// <param name="except">One to leave out.</param>
    public string? Pick(Random random, string? except = null)
    {
        var candidates = _known.Where(k => k.Key != except).Select(k => (Address: k.Key, Chance: Math.Max(k.Value.Weight, 0) + Least)).ToList();
        var point = random.NextDouble() * candidates.Sum(c => c.Chance);
        foreach (var (address, chance) in candidates)
        {
            point -= chance;
            if (point < 0)
            {
                return address;
            }
        }

        return candidates.Count > 0 ? candidates[^1].Address : null;
    }
}
