using SwarmOrleans.Tests.Simulation.Checkers;
using SwarmOrleans.Tests.Simulation.Consensus;
using SwarmOrleans.Tests.Simulation.Sabotage;
using SwarmOrleans.Tests.Simulation.Scenarios;

namespace SwarmOrleans.Tests.Simulation;

/// <summary>Mistakes made on purpose, one at a time: the simulation must notice each, by the rule that it breaks (docs/design/simulation.md).</summary>
public sealed class SabotageTests
{
    private const int MaxSeeds = 300;

    [Theory]
    [InlineData(InjectedBug.AcknowledgeBeforeSync, nameof(SimGroup), 71)]
    [InlineData(InjectedBug.AgreeAlone, nameof(SimGroup), 12)]
    [InlineData(InjectedBug.VoteForAnyLog, nameof(SimGroup), 1)]
    [InlineData(InjectedBug.KeepConflictingEntries, nameof(Convergence), 79)]
    [InlineData(InjectedBug.SkipEntryAfterSnapshot, nameof(Convergence), 1)]
    [InlineData(InjectedBug.IgnorePreconditions, nameof(TaskLifeChecker), 2)]
    [InlineData(InjectedBug.ReconcileBlindly, nameof(SlotChecker), 1)]
    [InlineData(InjectedBug.PlaceBlindly, nameof(TaskLifeChecker), 8)]
    [InlineData(InjectedBug.AcceptOldHeartbeats, nameof(Convergence), 1)]
    [InlineData(InjectedBug.MissChanges, nameof(Convergence), 5)]
    [InlineData(InjectedBug.LeakSecrets, nameof(SecretChecker), 1)]
    public void Sabotage_IsNoticed(InjectedBug bug, string checker, int firstSeed)
    {
        for (var seed = firstSeed; seed < firstSeed + MaxSeeds; seed++)
        {
            try
            {
                new Scenario(bug is InjectedBug.AcknowledgeBeforeSync ? Plot.ManagerLoss : Plot.Modes, seed, bug).Run();
            }
            catch (ViolationException e) when (e.Checker == checker)
            {
                Console.WriteLine($"{bug}: seed {seed}: {e.Message}".Split('\n')[0]);
                return;
            }
            catch (Exception e)
            {
                // Noticed, but by something else: that is luck.
                Console.WriteLine($"{bug}: seed {seed}: {e.Message}".Split('\n')[0]);
            }
        }

        Assert.Fail($"{checker} did not notice {bug} under {MaxSeeds} seeds");
    }
}
