using SwarmOrleans.Tests.Simulation.Scenarios;

namespace SwarmOrleans.Tests.Simulation;

/// <summary>Whole swarms in virtual time, a few seeds of each scenario; <c>tests/simulate.sh</c> runs more (docs/design/simulation.md).</summary>
public sealed class SimulationTests
{
    [Fact]
    public void Modes_ThreeManagersTenAgents_ComeToWhatWasAcknowledged() =>
        new Campaign("modes", seed => new Scenario(Plot.Modes, seed).Run()).Run("1-4");

    [Fact]
    public void Moves_UnderFaults_LeaveOneClaimedCompleteCopy() =>
        new Campaign("moves", seed => new VolumeMoves(seed).Run()).Run("1-4");

    [Fact]
    public void Retirements_WhileManagersFail_GoOnAndLoseNoWrite() =>
        new Campaign("retirements", seed => new VolumeMoves(seed).Retire()).Run("1-3");

    [Fact]
    public void ForcedMoves_WithAFaultAtEachStep_KeepTheTargetsDataUntilTheCommit() =>
        new Campaign("forcedMoves", seed => new Restores.MoveFaults(seed).Run()).Run("0-59");

    [Fact]
    public void Managers_FiveManagersFiftyAgents_LoseNothingThatWasAcknowledged() =>
        new Campaign("managers", seed => new Scenario(Plot.ManagerLoss, seed).Run()).Run("1-4");

    [Fact]
    public void Cutoff_OneNodeDuringAnUpdate_TasksLeaveAllChoicesBeforeTheyStop() =>
        new Campaign("cutoff", seed => new CutOff(seed).Run()).Run("1-4");

    [Fact]
    public void Schedule_ThroughLeaderChanges_RunsEachDueTimeOnce() =>
        new Campaign("schedule", seed => new ScheduledJob().Run(seed)).Run("1-3");

    [Fact]
    public void Dependencies_ThroughLeaderChanges_MigrateFirst() =>
        new Campaign("dependencies", seed => new Migration().Run(seed)).Run("1-3");

    [Fact]
    public void Releases_ThroughLeaderChanges_HaveTheSameOutcomes() =>
        new Campaign("releases", seed => new ReleaseSeries(seed).Run(seed)).Run("1-3");

    [Fact]
    public void Starts_ThroughLeaderChanges_KeepTheirOrder() =>
        new Campaign("starts", seed => new OrderedStarts().Run(seed)).Run("1-3");

    [Fact]
    public void OneSeed_IsOneRun() => Assert.Equal(new Scenario(Plot.Modes, 7).Run(), new Scenario(Plot.Modes, 7).Run());
}
