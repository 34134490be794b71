using SwarmOrleans.Contracts;

namespace SwarmOrleans.Orchestration.Networks;

/// <summary>A range of port numbers, both ends included.</summary>
public readonly record struct PortRange
{
    /// <summary>The ports that a spec may request explicitly.</summary>
    public static readonly PortRange All = new(1, 65535);

    /// <summary>The default dynamic port range (PRT-1).</summary>
    public static readonly PortRange DefaultDynamic = new(30000, 32767);

    /// <param name="first">Lowest number.</param>
    /// <param name="last">Highest number, above <paramref name="first"/>.</param>
    /// <exception cref="ArgumentOutOfRangeException">The range is empty or has one number only.</exception>
    public PortRange(uint first, uint last)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(last, first);
        (First, Last) = (first, last);
    }

    /// <summary>Lowest number.</summary>
    public uint First { get; }

    /// <summary>Highest number.</summary>
    public uint Last { get; }

    /// <summary>The cluster's dynamic port range.</summary>
    public static PortRange DynamicOf(Cluster? cluster) =>
        cluster?.Spec?.DynamicPorts is { First: > 0 } set && set.Last > set.First ? new PortRange(set.First, set.Last) : DefaultDynamic;

    /// <summary>True for a number of the range.</summary>
    public bool Contains(uint number) => number >= First && number <= Last;

    /// <summary>The first free port after <paramref name="last"/>, wrapping around; null if all are in use.</summary>
    /// <param name="last">The last port allocated; a value outside the range starts at the lowest.</param>
    /// <param name="isTaken">Tests whether a port is in use.</param>
    public uint? NextFree(uint last, Func<uint, bool> isTaken)
    {
        var count = Last - First + 1;
        var offset = Contains(last) ? last - First + 1 : 0;
        for (var i = 0u; i < count; i++)
        {
            var number = First + ((offset + i) % count);
            if (!isTaken(number))
            {
                return number;
            }
        }

        return null;
    }

    /// <inheritdoc />
    public override string ToString() => FormattableString.Invariant($"{First}-{Last}");
}
