using System.Diagnostics;
using SwarmOrleans.Benchmarks.ClusterLoad.Agents;
using SwarmOrleans.Benchmarks.ClusterLoad.Processes;
using SwarmOrleans.Benchmarks.ClusterLoad.Reporting;
using SwarmOrleans.Contracts;
using ControlClient = SwarmOrleans.Contracts.Control.ControlClient;

namespace SwarmOrleans.Benchmarks.ClusterLoad.Loads;

/// <summary>Many idle agents with one task each: what they cost the managers, and whether they survive <c>doctor</c> and a manager's restart.</summary>
internal static class SessionsLoad
{
    private static readonly TimeSpan Settle = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ReconnectTimeout = TimeSpan.FromMinutes(5);

    public static async Task RunAsync(int managerCount, int agentCount, double seconds, string disk, Report report)
    {
        using var directories = new LoadDirectories(disk);
        await using var managers = await ManagerProcesses.StartAsync(managerCount, directories.Disk);
        await LoadServices.DrainManagersAsync(managers);
        await Task.Delay(Settle);
        var idleShare = await ShareAsync(managers, Settle.TotalSeconds);

        var (idle, cpu, joining) = (Memory(managers), managers.CpuSeconds, Stopwatch.StartNew());
        await using var fleet = await AgentFleet.StartAsync(managers, agentCount, directories.Memory, runsDiagnostics: true, hasFiles: false);
        var (joinRate, cpuPerJoin) = (agentCount / joining.Elapsed.TotalSeconds, (managers.CpuSeconds - cpu) * 1000 / agentCount);
        report.Line($"{agentCount} agents on {managerCount} managers: {joinRate:F0} joins/s at {cpuPerJoin:F2} ms of the managers' CPU each");

        using var channel = managers.OpenSocket(0);
        var control = new ControlClient(channel);
        var created = await control.CreateServiceAsync(new CreateServiceRequest { Spec = LoadServices.Spec("steady", agentCount) });
        await LoadServices.RunningAsync(control, created.Service.Id, agentCount, Stopwatch.StartNew());
        await Task.Delay(Settle);
        var (tasks, lost) = (await LoadServices.RunningIdsAsync(managers, 0), fleet.LostSessions);
        var share = await ShareAsync(managers, seconds);
        var memory = (Memory(managers) - idle) * 1024 / agentCount;
        report.Line($"idle for {seconds} s: {fleet.LostSessions - lost} sessions lost, {share:P1} of a core ({idleShare:P1} without agents), {memory:F0} KiB a session");
        report.Set("sessions", agentCount);
        report.Set("sessionsLost", fleet.LostSessions - lost);
        report.Set("joinsPerSecond", joinRate);
        report.Set("managerCpuMsPerJoin", cpuPerJoin);
        report.Set("managerCores", share);
        report.Set("managerCoresIdle", idleShare);
        report.Set("managerKiBPerSession", memory);

        await RestartAsync(managers, fleet, agentCount, report);
        await DiagnoseAsync(managers, fleet, report);
        var moved = tasks.Except(await LoadServices.RunningIdsAsync(managers, 0)).Count();
        report.Line($"{moved} of {tasks.Count} tasks moved");
        report.Set("tasksMoved", moved);
    }

    private static async Task RestartAsync(ManagerProcesses managers, AgentFleet fleet, int agentCount, Report report)
    {
        await managers[0].KillAsync();
        managers.Restart(0);
        var (watch, lost) = (Stopwatch.StartNew(), fleet.LostSessions);
        report.Row("s since restart", "sessions", "lost", "manager CPU s", "generator CPU s");
        var own = Environment.CpuUsage.TotalTime;
        do
        {
            await Task.Delay(Settle);
            report.Row(watch.Elapsed.TotalSeconds, fleet.Sessions, fleet.LostSessions - lost, managers[0].CpuSeconds, (Environment.CpuUsage.TotalTime - own).TotalSeconds);
        }
        while (fleet.Sessions < agentCount && watch.Elapsed < ReconnectTimeout);
        report.Set("sessionsAfterRestart", fleet.Sessions);
        report.Set("reconnectSeconds", watch.Elapsed.TotalSeconds);
    }

    private static async Task DiagnoseAsync(ManagerProcesses managers, AgentFleet fleet, Report report)
    {
        using var channel = managers.Open(managers.Addresses[0]);
        var (watch, lost) = (Stopwatch.StartNew(), fleet.LostSessions);
        var diagnosis = await new Doctor.DoctorClient(channel).DiagnoseAsync(new DiagnoseRequest());
        var examined = diagnosis.Nodes.Count(n => n.Outcome == NodeExamination.Types.Outcome.Examined);
        report.Line($"doctor: {examined} nodes examined in {watch.Elapsed.TotalSeconds:F0} s, {fleet.LostSessions - lost} sessions lost");
        report.Set("sessionsLostInDoctor", fleet.LostSessions - lost);
    }

    private static async Task<double> ShareAsync(ManagerProcesses managers, double seconds)
    {
        var (cpu, watch) = (managers.CpuSeconds, Stopwatch.StartNew());
        await Task.Delay(TimeSpan.FromSeconds(seconds));
        return (managers.CpuSeconds - cpu) / watch.Elapsed.TotalSeconds;
    }

    private static double Memory(ManagerProcesses managers) => Enumerable.Range(0, managers.Addresses.Count).Sum(i => managers[i].RssMiB);
}
