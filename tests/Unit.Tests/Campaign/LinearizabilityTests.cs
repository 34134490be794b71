using CsCheck;
using SwarmOrleans.Campaign.Histories;

namespace SwarmOrleans.Tests.Unit.Campaign;

/// <summary>The checker of the fault campaign, on histories that are known to be right or wrong.</summary>
public sealed class LinearizabilityTests
{
    [Fact]
    public void OneAfterTheOther_IsRight() => Right(Swap(0, 1, 0, 1), Read(1, 2, 3), Swap(1, 2, 4, 5), Read(2, 6, 7));

    [Fact]
    public void ReadDuringAWrite_MaySeeEitherValue()
    {
        Right(Swap(0, 1, 0, 1), Swap(1, 2, 2, 9), Read(1, 3, 4), Read(2, 5, 6));
        Wrong(Swap(0, 1, 0, 1), Swap(1, 2, 2, 9), Read(2, 3, 4), Read(1, 5, 6));
    }

    [Fact]
    public void ReadOfAnOldValue_IsWrong() => Wrong(Swap(0, 1, 0, 1), Swap(1, 2, 2, 3), Read(1, 4, 5));

    [Fact]
    public void ReadOfAValueThatNobodyWrote_IsWrong() => Wrong(Swap(0, 1, 0, 1), Read(7, 2, 3));

    [Fact]
    public void LostWrite_IsWrong()
    {
        Wrong(Swap(0, 1, 0, 1), Swap(1, 2, 2, 3), Swap(1, 3, 4, 5));
        Wrong(Swap(0, 1, 0, 1), Read(0, 2, 3));
    }

    [Fact]
    public void TwoSwapsOfTheSameValue_CannotBothBeMade()
    {
        Wrong(Swap(0, 1, 0, 1), Swap(1, 2, 2, 9), Swap(1, 3, 3, 8));
        Right(Swap(0, 1, 0, 1), Swap(1, 2, 2, 9), Refused(1, 3, 3, 8));
    }

    [Fact]
    public void RefusedSwap_NeedsAnotherValue()
    {
        Wrong(Swap(0, 1, 0, 1), Refused(1, 2, 2, 3));
        Right(Swap(0, 1, 0, 1), Swap(1, 2, 2, 6), Refused(1, 3, 3, 4));
    }

    [Fact]
    public void WriteWithoutOutcome_MayBeMadeAtAnyTimeAfterItBegan_OrNever()
    {
        var unknown = Unknown(1, 2, 2);
        Right(Swap(0, 1, 0, 1), unknown, Read(1, 20, 21));
        Right(Swap(0, 1, 0, 1), unknown, Read(1, 20, 21), Read(2, 30, 31));
        Wrong(Swap(0, 1, 0, 1), unknown, Read(2, 20, 21), Read(1, 30, 31));
        Wrong(Swap(0, 1, 0, 1), Unknown(1, 2, 10), Read(2, 5, 6));
    }

    [Fact]
    public void Account_FindsLostAndDuplicatedWrites()
    {
        var history = new[] { Swap(0, 1, 0, 1), Swap(1, 2, 2, 3), Swap(1, 3, 4, 5), Unknown(3, 4, 6) };
        Assert.Equal([2L], WriteAccount.Of(history, 3).Lost.Select(o => o.Value));
        Assert.Equal([2L], WriteAccount.Of(history, 4).Lost.Select(o => o.Value));
        Assert.Equal(3, WriteAccount.Of(history, 4).Acknowledged);
        Assert.Empty(WriteAccount.Of(history, 4).Duplicated);
        var again = Read(3, 8, 9) with { Version = 12 };
        Assert.Equal([again], WriteAccount.Of([.. history, Read(3, 6, 7) with { Version = 11 }, again], 3).Duplicated);
    }

    /// <summary>Against a search that simply tries all orders.</summary>
    [Fact]
    public void EveryShortHistory_GetsTheVerdictOfTryingAllOrders()
    {
        var operation = Gen.Select(Gen.Int[0, 2], Gen.Long[0, 3], Gen.Long[0, 12], Gen.Long[0, 6], Gen.Int[0, 3]);
        operation.Array[1, 6].Seeded().Sample(
            drawn =>
            {
                var history = drawn.Select((d, i) => d.Item1 switch
                {
                    0 => Read(d.Item2, d.Item3, d.Item3 + d.Item4) with { Client = i },
                    1 => Swap(d.Item2, i + 1, d.Item3, d.Item3 + d.Item4) with { Client = i, Outcome = d.Item5 == 0 ? OperationOutcome.Unknown : OperationOutcome.Done },
                    _ => Refused(d.Item2, i + 1, d.Item3, d.Item3 + d.Item4) with { Client = i },
                }).ToArray();
                return Linearizability.FindViolation(history) is null == HasOrder(history, 0);
            },
            iter: 20_000);
    }

    private static bool HasOrder(IReadOnlyList<Operation> rest, long value)
    {
        if (rest.All(o => o.Outcome == OperationOutcome.Unknown))
        {
            return true;
        }

        var firstEnd = rest.Where(o => o.Outcome != OperationOutcome.Unknown).Min(o => o.End);
        return rest.Where(o => o.Begin <= firstEnd).Any(o =>
        {
            var others = rest.Where(r => r != o).ToList();
            return o.IsWrite ? o.Expected == value && HasOrder(others, o.Value) : o.Observes(value) && HasOrder(others, value);
        });
    }

    private static void Right(params IEnumerable<Operation> history) => Assert.Null(Linearizability.FindViolation(history));

    private static void Wrong(params IEnumerable<Operation> history) => Assert.NotNull(Linearizability.FindViolation(history));

    private static Operation Read(long value, long begin, long end) =>
        new(0, OperationKind.Read, OperationOutcome.Done, 0, value, 0, begin, end, "m1");

    private static Operation Swap(long expected, long value, long begin, long end) =>
        new(1, OperationKind.Swap, OperationOutcome.Done, expected, value, 0, begin, end, "m1");

    private static Operation Refused(long expected, long value, long begin, long end) =>
        Swap(expected, value, begin, end) with { Outcome = OperationOutcome.Refused };

    private static Operation Unknown(long expected, long value, long begin) =>
        Swap(expected, value, begin, begin + 1) with { Outcome = OperationOutcome.Unknown };
}
