using System.Diagnostics;
using Grpc.Core;
using SwarmOrleans.Benchmarks.ClusterLoad.Processes;
using SwarmOrleans.Benchmarks.ClusterLoad.Reporting;
using SwarmOrleans.Contracts;
using ControlClient = SwarmOrleans.Contracts.Control.ControlClient;

namespace SwarmOrleans.Benchmarks.ClusterLoad.Loads;

/// <summary>A manager with a large state is started again: when does it answer reads with all of it, and what does that take.</summary>
internal static class RestartLoad
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan Settle = TimeSpan.FromSeconds(20);

    public static async Task RunAsync(int tasks, int nodes, int rounds, string disk, Report report)
    {
        using var directories = new LoadDirectories(disk);
        await using var managers = await ManagerProcesses.StartAsync(1, directories.Disk);
        await LoadServices.DrainManagersAsync(managers);
        var empty = managers[0].RssMiB;
        await managers[0].StopAsync();
        var filling = Stopwatch.StartNew();
        await StoredState.FillAsync(managers.DirectoryOf(0), managers.Addresses[0], tasks, nodes);
        var snapshot = new DirectoryInfo(Path.Combine(managers.DirectoryOf(0), "raft", "snapshots")).EnumerateFiles("*.snap").Max(f => f.Length);
        report.Line($"{tasks} tasks running on {nodes} nodes, stored in {filling.Elapsed.TotalSeconds:F0} s; the snapshot has {snapshot / tasks} bytes a task");

        // The first start lets go of the log that the snapshot covers, and is not counted.
        await StartAsync(managers, tasks);
        report.Row("round", "answers s", "CPU s", "MiB then", "CPU s later", "MiB later", "MiB at most");
        var results = new List<Round>();
        for (var i = 1; i <= rounds; i++)
        {
            var round = await StartAsync(managers, tasks);
            results.Add(round);
            report.Row(i, round.Seconds, round.CpuSeconds, round.MiB, round.SettledCpuSeconds, round.SettledMiB, round.PeakMiB);
        }

        var seconds = Report.Median(results.Select(r => r.Seconds));
        var settled = Report.Median(results.Select(r => r.SettledMiB));
        report.Line($"median {seconds:F2} s from the start of the process; {settled:F0} MiB, {(settled - empty) * 1024 / tasks:F2} KiB a task over an empty manager's {empty:F0} MiB");
        report.Line("goals: 100,000 tasks in 3 s; 1,000,000 tasks in 20 s and 2,048 MiB");
        report.Set("tasks", tasks);
        report.Set("nodes", nodes);
        report.Set("snapshotBytes", snapshot);
        report.Set("secondsToFirstAnswer", seconds);
        report.Set("secondsToFirstAnswerMax", results.Max(r => r.Seconds));
        report.Set("managerRssMiB", settled);
        report.Set("managerRssMaxMiB", results.Max(r => r.PeakMiB));
        report.Set("kibPerTask", (settled - empty) * 1024 / tasks);
    }

    private static async Task<Round> StartAsync(ManagerProcesses managers, int tasks)
    {
        var watch = Stopwatch.StartNew();
        managers.Restart(0);
        var manager = managers[0];
        using var channel = managers.Open(managers.Addresses[0]);
        var control = new ControlClient(channel);
        var services = await AnswerAsync(control, managers, watch);
        var (seconds, cpu, memory) = (watch.Elapsed.TotalSeconds, manager.CpuSeconds, manager.RssMiB);
        var statuses = await control.ListServiceStatusesAsync(new ListServiceStatusesRequest { Services = { services.Select(s => s.Id) } });
        var running = statuses.Statuses.Sum(s => (long)s.RunningTasks);
        if (running != tasks)
        {
            throw new InvalidOperationException($"{running} of {tasks} tasks were running after the restart");
        }

        await Task.Delay(Settle);
        var round = new Round(seconds, cpu, memory, manager.CpuSeconds, manager.RssMiB, manager.PeakRssMiB);
        await manager.StopAsync();
        return round;
    }

    private static async Task<IReadOnlyList<Service>> AnswerAsync(ControlClient control, ManagerProcesses managers, Stopwatch watch)
    {
        while (true)
        {
            try
            {
                return (await control.ListServicesAsync(new ListServicesRequest())).Services;
            }
            catch (RpcException) when (!managers[0].HasExited && watch.Elapsed < WaitTimeout)
            {
                await Task.Delay(10);
            }
        }
    }

    private sealed record Round(double Seconds, double CpuSeconds, double MiB, double SettledCpuSeconds, double SettledMiB, double PeakMiB);
}
