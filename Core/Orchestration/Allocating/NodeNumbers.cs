namespace SwarmOrleans.Orchestration;

/// <summary>Which numbers nodes have whose agents carry networks. Given one after the other: others may still know a node by a number that it has just lost.</summary>
internal sealed class NodeNumbers
{
    /// <summary>Agents keep connections of as many nodes apart.</summary>
    public const uint Highest = ushort.MaxValue;

    private readonly HashSet<uint> _used = [];
    private uint _last;

    /// <summary>Takes one that a node has.</summary>
    public void Restore(uint number)
    {
        _used.Add(number);
        _last = Math.Max(_last, number);
    }

    /// <summary>Takes the next free one; null when none is left.</summary>
    public uint? TakeNext()
    {
        for (var i = 0u; i < Highest; i++)
        {
            _last = (_last % Highest) + 1;
            if (_used.Add(_last))
            {
                return _last;
            }
        }

        return null;
    }

    public void Release(uint number) => _used.Remove(number);
}
