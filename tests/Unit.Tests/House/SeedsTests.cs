using System.Collections.Concurrent;
using System.Text.RegularExpressions;
using CsCheck;

namespace SwarmOrleans.Tests.Unit.House;

/// <summary>The fast tier and the gate test the same inputs in every run.</summary>
public sealed partial class SeedsTests
{
    // A campaign draws a seed unless it is given one, and the screenshots are no test.
    private static readonly string[] Exempt =
        ["tests/Campaign/Program.cs", "tests/screenshots.cs", "tests/Unit.Tests/House/SeedsTests.cs"];

    [Fact]
    public void NoTest_DrawsARandomSeed() => Faults.MustBeNone(
        from path in RepositoryFiles.Tests.Except(Exempt)
        from call in UnseededCalls(RepositoryFiles.Read(path))
        select $"{path}: {call} has no fixed seed; use generator.Seeded().Sample(...) or new Random(seed)");

    [Theory]
    [InlineData("using CsCheck; Gen.Int.Sample(Test);", 1)]
    [InlineData("using CsCheck; Check.SampleAsync<int>(Gen.Int, Test);", 1)]
    [InlineData("using CsCheck; Gen.Int.Seeded()\n    .Sample(Test);", 0)]
    [InlineData("Random a = new(); var b = new Random(); Random.Shared.Next();", 3)]
    [InlineData("var a = new Random(1); host.Sample();", 0)]
    public void UnseededCall_IsFound(string source, int count) => Assert.Equal(count, UnseededCalls(source).Count());

    [Fact]
    public void EveryIteration_HasItsOwnInput_WhichRepeatsUnlessSeedsAreRandom()
    {
        var first = Inputs(threads: 1);
        Assert.Equal(100, first.Count);
        Assert.Equal(!AreRandom, first.SetEquals(Inputs(threads: 4)));
    }

    private static HashSet<Guid> Inputs(int threads)
    {
        var inputs = new ConcurrentBag<Guid>();
        Gen.Guid.Seeded().Sample(inputs.Add, iter: 100, threads: threads);
        return [.. inputs];
    }

    private static IEnumerable<string> UnseededCalls(string source)
    {
        IEnumerable<Match> calls = UnseededRandom().Matches(source);
        if (source.Contains("CsCheck", StringComparison.Ordinal))
        {
            calls = calls.Concat(UnseededSample().Matches(source));
        }

        return calls.Select(call => call.Value);
    }

    [GeneratedRegex(@"(?<!\.Seeded\(\)\s*)\.Sample\w*(?=[(<])")]
    private static partial Regex UnseededSample();

    [GeneratedRegex(@"\bRandom\.Shared|new Random\(\)|\bRandom \w+ = new\(\)")]
    private static partial Regex UnseededRandom();
}
