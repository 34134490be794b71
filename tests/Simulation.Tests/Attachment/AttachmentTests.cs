using System.Collections.Concurrent;
using SwarmOrleans.Tests.Simulation.Checkers;
using SwarmOrleans.Tests.Simulation.Sabotage;
using SwarmOrleans.Tests.Simulation.Scenarios;

namespace SwarmOrleans.Tests.Simulation.Attachment;

/// <summary>A service never starts on other data than it last wrote (ADM-4, VOL-30, VOL-31, VOL-32).</summary>
public sealed class AttachmentTests
{
    [Fact]
    public void Attachment_ThroughEditsAndIncidents_KeepsEveryRow()
    {
        var counts = new ConcurrentDictionary<Happening, int>();

        new Campaign("attachment", seed => new AttachmentScenario(seed, counts).Run()).Run("1-10");

        Console.WriteLine(string.Join(", ", counts.OrderBy(count => count.Key).Select(c => $"{c.Key} {c.Value}")));
        if (Environment.GetEnvironmentVariable("SIMULATION_SEEDS") is null)
        {
            Assert.Empty(Enum.GetValues<Happening>().Except(counts.Keys));
        }
    }

    [Fact]
    public void Seed_RunTwice_GivesTheSameHistory() =>
        Assert.Equal(new AttachmentScenario(1, []).Run(), new AttachmentScenario(1, []).Run());

    [Theory]
    [InlineData(InjectedBug.ConsentToAll, 1)]
    [InlineData(InjectedBug.PreferData, 1)]
    [InlineData(InjectedBug.OverlookWrites, 1)]
    [InlineData(InjectedBug.IgnoreLineages, 2)]
    [InlineData(InjectedBug.IgnoreIdentities, 1)]
    public void Sabotage_OfAGuard_LosesRows(InjectedBug bug, int firstSeed)
    {
        for (var seed = firstSeed; seed < firstSeed + 30; seed++)
        {
            var failure = Record.Exception(() => new AttachmentScenario(seed, [], bug).Run());
            if (failure is ViolationException { Checker: nameof(Rows) })
            {
                Console.WriteLine($"{bug}: seed {seed}: {failure.Message}".Split('\n')[0]);
                return;
            }
        }

        Assert.Fail($"no row is missed despite {bug}");
    }
}
