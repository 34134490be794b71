namespace SwarmOrleans.Contracts;

/// <summary>
/// Address ranges for standalone containers, such as those of <c>docker run</c>. Managers reserve a range of each attachable network for each node. A
/// task of the node holds it (NET-12).
/// </summary>
public static class GuestRanges
{
    private const int Share = 32, MinSize = 4, MaxSize = 16;

    /// <summary>The task holds a range, and has no container.</summary>
    public static bool IsGuestRange(this SwarmTask task)
    {
        ArgumentNullException.ThrowIfNull(task);
        return task.Spec?.Attachment is { ContainerId.Length: 0 };
    }

    /// <summary>
    /// The next range that is free, from the middle of the subnet on: tasks get addresses from its beginning, services from its end. Null when there is none.
    /// </summary>
    /// <param name="subnet">The network's allocatable addresses.</param>
    /// <param name="isFree">Tests whether an address is free.</param>
    public static Subnet? Choose(Subnet subnet, Func<uint, bool> isFree)
    {
        ArgumentNullException.ThrowIfNull(isFree);
        var size = (uint)Math.Clamp(subnet.Size / Share, MinSize, MaxSize);
        for (var first = subnet.First + (subnet.Size / 2); first + (2 * size) <= subnet.Last + 1L; first += size)
        {
            if (Addresses((uint)first, size).All(isFree))
            {
                return Subnet.Of((uint)first, 32 - int.Log2((int)size));
            }
        }

        return null;
    }

    /// <summary>All addresses of a range.</summary>
    public static IEnumerable<uint> Addresses(Subnet range) => Addresses(range.First, (uint)range.Size);

    /// <summary>The range that has these addresses and no others.</summary>
    public static Subnet Of(IReadOnlyCollection<uint> addresses)
    {
        ArgumentNullException.ThrowIfNull(addresses);
        return Subnet.Of(addresses.Min(), 32 - int.Log2(addresses.Count));
    }

    private static IEnumerable<uint> Addresses(uint first, uint size)
    {
        for (var i = 0U; i < size; i++)
        {
            yield return first + i;
        }
    }
}
