using System.Reflection;
using SwarmOrleans.Tests.Unit.House;

namespace SwarmOrleans.Tests.Unit.Remedies;

public sealed class RemedyCoverageTests
{
    [Fact]
    public void EveryKindOfProblem_HasATestOfItsRemedy()
    {
        var tested = typeof(RemedyTest).Assembly.GetTypes()
            .Where(type => type.IsSubclassOf(typeof(RemedyTest)))
            .SelectMany(type => type.GetMethods())
            .Where(method => method.GetCustomAttribute<FactAttribute>() is { Skip: null, Explicit: false })
            .Select(method => method.Name.Split('_')[0]);

        Faults.MustBeNone(RemedyTest.Kinds.Keys.Except(tested).Select(k => $"no RemedyTest {k}_..."));
    }

    [Fact]
    public void EveryKindOfProblem_IsInTheManual()
    {
        var page = RepositoryFiles.Read("docs/reference/monitoring/problems.md");

        Faults.MustBeNone(RemedyTest.Kinds.Values.Where(kind => !page.Contains($"`{kind}`", StringComparison.Ordinal)));
    }
}
