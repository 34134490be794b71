using System.Diagnostics;
using SwarmOrleans.Benchmarks.ClusterLoad.Loads;
using SwarmOrleans.Benchmarks.ClusterLoad.Processes;
using SwarmOrleans.Benchmarks.ClusterLoad.Reporting;
using ControlClient = SwarmOrleans.Contracts.Control.ControlClient;

namespace SwarmOrleans.Benchmarks.ClusterLoad.Sessions;

/// <summary>
/// Many idle agents with one task each: what they cost the managers, and whether they survive a restart.
/// </summary>
internal sealed class SessionsLoad(Report report)
{
    private static readonly TimeSpan Settle = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ReconnectTimeout = TimeSpan.FromMinutes(5);

    public required int Managers { get; init; }

    public required int Agents { get; init; }

    /// <summary>How many of the tasks belong to the published service.</summary>
    public required int Published { get; init; }

    /// <summary>How long the sessions are held.</summary>
    public required TimeSpan Duration { get; init; }

    /// <summary>See <see cref="LightFleet"/>.</summary>
    public required bool HasReleasedAgents { get; init; }

    /// <summary>The managers' program; null for that of this build.</summary>
    public required string? Swarmd { get; init; }

    public required bool Restarts { get; init; }

    private static double GeneratorCpuSeconds => Environment.CpuUsage.TotalTime.TotalSeconds;

    public async Task RunAsync(string disk)
    {
        using var directories = new LoadDirectories(disk);
        await using var managers = await ManagerProcesses.StartAsync(Managers, directories.Disk, swarmd: Swarmd);
        await LoadServices.DrainManagersAsync(managers);
        await Task.Delay(Settle);
        var (emptyShare, _) = await CoresAsync(managers, Settle);
        var emptyMemory = MemoryOf(managers);
        report.Line($"without agents: {emptyShare:P1} of a core, {emptyMemory:F0} MiB");
        report.Set("managerCoresIdle", emptyShare);

        await using var fleet = new LightFleet(managers, HasReleasedAgents);
        await JoinAsync(managers, fleet);
        await DeployAsync(managers, fleet);
        var tasks = await LoadServices.RunningIdsAsync(managers, 0);
        if (Restarts)
        {
            await RestartAsync(managers, fleet);
        }

        await Task.Delay(2 * Settle);
        await HoldAsync(managers, fleet, emptyMemory);
        var moved = tasks.Except(await LoadServices.RunningIdsAsync(managers, 0)).Count();
        report.Line($"{moved} of {tasks.Count} tasks moved");
        report.Set("tasksMoved", moved);
    }

    private static async Task<(double Managers, double Generator)> CoresAsync(ManagerProcesses managers, TimeSpan time)
    {
        var managerCpu = managers.CpuSeconds;
        var generatorCpu = GeneratorCpuSeconds;
        var watch = Stopwatch.StartNew();
        await Task.Delay(time);
        var seconds = watch.Elapsed.TotalSeconds;
        return ((managers.CpuSeconds - managerCpu) / seconds, (GeneratorCpuSeconds - generatorCpu) / seconds);
    }

    private static double MemoryOf(ManagerProcesses managers) =>
        Enumerable.Range(0, managers.Addresses.Count).Sum(i => managers[i].RssMiB);

    private async Task JoinAsync(ManagerProcesses managers, LightFleet fleet)
    {
        var managerCpu = managers.CpuSeconds;
        var generatorCpu = GeneratorCpuSeconds;
        var watch = Stopwatch.StartNew();
        await fleet.JoinAsync(Agents);
        var rate = Agents / watch.Elapsed.TotalSeconds;
        var managerMs = (managers.CpuSeconds - managerCpu) * 1000 / Agents;
        var generatorMs = (GeneratorCpuSeconds - generatorCpu) * 1000 / Agents;
        report.Line($"{Agents} agents on {Managers} managers: {rate:F0} joins/s, each {managerMs:F1} ms of the "
            + $"managers' CPU and {generatorMs:F1} ms of the generator's");
        report.Set("sessions", Agents);
        report.Set("joinsPerSecond", rate);
        report.Set("managerCpuMsPerJoin", managerMs);
    }

    private async Task DeployAsync(ManagerProcesses managers, LightFleet fleet)
    {
        using var channel = managers.OpenSocket(0);
        var watch = Stopwatch.StartNew();
        await OverlayServices.DeployAsync(new ControlClient(channel), Agents, Published);
        report.Line($"{Agents} tasks, {Published} of them published, run after {watch.Elapsed.TotalSeconds:F0} s; "
            + $"so far {fleet.Counts.AssignmentBytes >> 20} MiB of assignments, "
            + $"{fleet.Counts.LostSessions} sessions lost");
    }

    private async Task HoldAsync(ManagerProcesses managers, LightFleet fleet, double emptyMemory)
    {
        var lostBefore = fleet.Counts.LostSessions;
        var (share, generatorShare) = await CoresAsync(managers, Duration);
        var lost = fleet.Counts.LostSessions - lostBefore;
        var memory = (MemoryOf(managers) - emptyMemory) * 1024 / Agents;
        report.Line($"idle for {Duration.TotalSeconds} s: {fleet.Sessions} sessions, {lost} lost, "
            + $"{share:P1} of a core (the generator {generatorShare:P1}), {memory:F0} KiB a session");
        report.Set("sessionsLost", lost);
        report.Set("managerCores", share);
        report.Set("managerKiBPerSession", memory);
    }

    private async Task RestartAsync(ManagerProcesses managers, LightFleet fleet)
    {
        var counts = fleet.Counts;
        var attempts = counts.Attempts;
        var handshakes = counts.Handshakes;
        var lost = counts.LostSessions;
        var bytes = counts.AssignmentBytes;
        var generatorCpu = GeneratorCpuSeconds;
        await managers[0].KillAsync();
        managers.Restart(0);
        var watch = Stopwatch.StartNew();
        report.Row("restart, s", "sessions", "attempts", "handshakes", "lost", "MiB sent", "CPU, s", "generator");
        do
        {
            await Task.Delay(Settle);
            report.Row(
                watch.Elapsed.TotalSeconds,
                fleet.Sessions,
                counts.Attempts - attempts,
                counts.Handshakes - handshakes,
                counts.LostSessions - lost,
                (counts.AssignmentBytes - bytes) >> 20,
                managers[0].CpuSeconds,
                GeneratorCpuSeconds - generatorCpu);
        }
        while (fleet.Sessions < Agents && watch.Elapsed < ReconnectTimeout);
        report.Set("sessionsAfterRestart", fleet.Sessions);
        report.Set("reconnectSeconds", watch.Elapsed.TotalSeconds);
    }
}
