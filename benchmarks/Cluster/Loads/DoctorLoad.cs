using System.Diagnostics;
using SwarmOrleans.Benchmarks.ClusterLoad.Agents;
using SwarmOrleans.Benchmarks.ClusterLoad.Processes;
using SwarmOrleans.Benchmarks.ClusterLoad.Reporting;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Benchmarks.ClusterLoad.Loads;

/// <summary>What <c>swarmctl doctor</c> costs a large swarm: how long it takes, how many nodes answer in time, and the managers' processor time.</summary>
internal static class DoctorLoad
{
    public static async Task RunAsync(int managerCount, int agents, int rounds, string disk, Report report)
    {
        using var directories = new LoadDirectories(disk);
        await using var managers = await ManagerProcesses.StartAsync(managerCount, directories.Disk);
        await using var fleet = await AgentFleet.StartAsync(managers, agents, directories.Memory, runsDiagnostics: true);
        using var channel = managers.Open(managers.Addresses[0]);
        var doctor = new Doctor.DoctorClient(channel);

        report.Line($"{managerCount} managers, {agents} agents");
        report.Row("seconds", "silent", "findings", "answer, KiB", "managers' CPU, s");
        var seen = new List<(double Seconds, int Silent, double Cpu)>();
        for (var round = 0; round < rounds; round++)
        {
            var (cpu, watch) = (managers.CpuSeconds, Stopwatch.StartNew());
            var diagnosis = await doctor.DiagnoseAsync(new DiagnoseRequest());
            seen.Add((watch.Elapsed.TotalSeconds, agents + managerCount - diagnosis.Nodes.Count(n => n.Outcome == NodeExamination.Types.Outcome.Examined), managers.CpuSeconds - cpu));
            var (seconds, silent, used) = seen[^1];
            report.Row(seconds, silent, diagnosis.Findings.Count, diagnosis.CalculateSize() / 1024, used);
        }

        report.Set("doctorSeconds", Report.Median(seen.Select(s => s.Seconds)));
        report.Set("doctorSilentNodes", seen.Max(s => s.Silent));
        report.Set("doctorManagerCpuSeconds", Report.Median(seen.Select(s => s.Cpu)));
    }
}
