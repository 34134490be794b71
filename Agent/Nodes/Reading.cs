using SwarmOrleans.Contracts;
using SwarmOrleans.Disks;
using SwarmOrleans.Utilities.Texts;
using Type = SwarmOrleans.Contracts.NodeCondition.Types.Type;

namespace SwarmOrleans.Agent.Nodes;

/// <summary>How short a resource is.</summary>
internal enum Pressure
{
    None,
    Low,
    Exhausted,
}

/// <summary>One sample of one resource, and the thresholds for it. Pure.</summary>
/// <param name="Type">The condition that a shortage is.</param>
/// <param name="Subject">Tells apart resources of one type.</param>
/// <param name="Name">The resource, for messages.</param>
/// <param name="Free">Bytes or entries.</param>
/// <param name="Total">Bytes or entries.</param>
internal sealed record Reading(Type Type, string Subject, string Name, long Free, long Total)
{
    private const long MiB = 1 << 20;
    private const long GiB = 1 << 30;

    /// <summary>What emptying BuildKit's cache would free on a disk.</summary>
    public long BuildCache { get; init; }

    public bool IsBuildCache => BuildCache > LowMark / 2 && Free + BuildCache >= LowMark;

    // A share suits small resources. The upper bounds keep large ones from counting as full with plenty left.
    private long LowMark => Type switch
    {
        Type.DiskPressure => DiskLimits.PressureBytes(Total),
        Type.InodePressure => DiskLimits.PressureInodes(Total),
        Type.MemoryPressure => Math.Min(Total / 20, 512 * MiB),
        _ => Total / 10,
    };

    private long ExhaustedMark => Type switch
    {
        Type.DiskPressure or Type.MemoryPressure => Math.Min(Total / 100, 64 * MiB),
        Type.InodePressure => Math.Min(Total / 100, 100),
        _ => Total / 100,
    };

    /// <summary>A level that has been reached lasts until half as much again as its threshold is free.</summary>
    public Pressure Judge(Pressure current)
    {
        if (Free <= (current == Pressure.Exhausted ? ExhaustedMark * 3 / 2 : ExhaustedMark))
        {
            return Pressure.Exhausted;
        }

        return Free < (current == Pressure.None ? LowMark : LowMark * 3 / 2) ? Pressure.Low : Pressure.None;
    }

    public NodeCondition ToCondition(Pressure level)
    {
        var isExhausted = level == Pressure.Exhausted;
        var state = Type switch
        {
            Type.InodePressure => isExhausted ? "is out of inodes" : "is nearly out of inodes",
            Type.MemoryPressure => isExhausted ? "is used up" : "is nearly used up",
            _ => isExhausted ? "is full" : "is nearly full",
        };
        var cause = IsBuildCache ? $"; BuildKit's cache takes {Amount(BuildCache)}" : "";
        return new NodeCondition
        {
            Type = Type,
            Subject = Subject,
            IsExhausted = isExhausted,
            Message = $"{Name} {state}: {Amount(Free)} of {Amount(Total)} free{cause}",
            IsBuildCache = IsBuildCache,
        };
    }

    private string Amount(long value)
    {
        if (Type is not (Type.DiskPressure or Type.MemoryPressure))
        {
            return FormattableString.Invariant($"{value}");
        }

        return ByteSize.Format(value);
    }
}
