using System.Diagnostics;
using Grpc.Core;
using SwarmOrleans.Benchmarks.ClusterLoad.Agents;
using SwarmOrleans.Benchmarks.ClusterLoad.Processes;
using SwarmOrleans.Benchmarks.ClusterLoad.Reporting;
using SwarmOrleans.Contracts;
using ControlClient = SwarmOrleans.Contracts.Control.ControlClient;

namespace SwarmOrleans.Benchmarks.ClusterLoad.Loads;

/// <summary>The leader is killed; when is a write accepted again, and did any task or node suffer.</summary>
internal static class FailoverLoad
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan Settle = TimeSpan.FromSeconds(5);

    public static async Task RunAsync(int managerCount, int agentCount, int tasks, int rounds, string disk, Report report)
    {
        using var directories = new LoadDirectories(disk);
        await using var managers = await ManagerProcesses.StartAsync(managerCount, directories.Disk);
        await LoadServices.DrainManagersAsync(managers);
        await using var fleet = await AgentFleet.StartAsync(managers, agentCount, directories.Memory);
        using (var channel = managers.Open(managers.Addresses[0]))
        {
            await new ControlClient(channel).CreateServiceAsync(new CreateServiceRequest { Spec = LoadServices.Spec("steady", tasks) });
        }

        await Task.Delay(Settle);
        var before = await RunningAsync(managers, -1);
        report.Line($"{managerCount} managers, {agentCount} agents, {before.Count} tasks running; kill -9 of the leader");
        report.Row("round", "write s", "sessions s", "tasks moved", "nodes down");
        var (writes, sessions) = (new List<double>(), new List<double>());
        var (moved, down) = (0, 0);
        for (var round = 1; round <= rounds; round++)
        {
            var killed = await managers.LeaderAsync();
            await managers[killed].KillAsync();
            var connected = ConnectedAsync(fleet, managers.Addresses[killed]);
            writes.Add(await WriteAsync(managers, killed, $"after-{round}"));
            sessions.Add(await connected);
            await Task.Delay(Settle);
            var after = await RunningAsync(managers, killed);
            var nodes = await DownAsync(managers, killed);
            moved += before.Except(after).Count();
            down += nodes;
            report.Row(round, writes[^1], sessions[^1], before.Except(after).Count(), nodes);
            managers.Restart(killed);
            await managers.ReadyAsync();

            // Agents stay with those that stayed up: the next leader would be killed with none.
            await fleet.SpreadAsync(managers.Addresses);
            await Task.Delay(Settle);
        }

        report.Line($"write accepted again: median {Report.Median(writes):F2} s, longest {writes.Max():F2} s (SwarmKit 10 to 25 s, etcd 1.1 to 2.1 s)");
        report.Line($"every agent has a session again: median {Report.Median(sessions):F2} s, longest {sessions.Max():F2} s (SwarmKit 21 to 36 s)");
        report.Set("failoverSessionsMaxSeconds", sessions.Max());
        report.Set("failoverWriteP50Seconds", Report.Median(writes));
        report.Set("failoverWriteMaxSeconds", writes.Max());
        report.Set("tasksMoved", moved);
        report.Set("nodesDown", down);

        var pause = await GracefulStopAsync(managers);
        report.Line($"slowest write while the leader shuts down on SIGTERM: {pause:F2} s");
        report.Set("gracefulStopWriteMaxSeconds", pause);
    }

    private static async Task<double> GracefulStopAsync(ManagerProcesses managers)
    {
        var leader = await managers.LeaderAsync();
        var stopping = managers[leader].StopAsync();
        var writes = new List<double>();
        while (!stopping.IsCompleted)
        {
            writes.Add(await WriteAsync(managers, leader, $"stopping-{writes.Count}"));
        }

        await stopping;
        writes.Add(await WriteAsync(managers, leader, "stopped"));
        return writes.Max();
    }

    private static async Task<double> ConnectedAsync(AgentFleet fleet, string dead)
    {
        var watch = Stopwatch.StartNew();
        await fleet.ConnectedWithoutAsync(dead).WaitAsync(WaitTimeout);
        return watch.Elapsed.TotalSeconds;
    }

    // One client per surviving manager: a user's would be with one of them.
    private static async Task<double> WriteAsync(ManagerProcesses managers, int killed, string name)
    {
        var watch = Stopwatch.StartNew();
        var survivor = (killed + 1) % managers.Addresses.Count;
        using var channel = managers.Open(managers.Addresses[survivor]);
        while (watch.Elapsed < WaitTimeout)
        {
            try
            {
                await new ControlClient(channel).CreateServiceAsync(
                    new CreateServiceRequest { Spec = LoadServices.Spec(name, 0) }, deadline: DateTime.UtcNow + WaitTimeout);
                return watch.Elapsed.TotalSeconds;
            }
            catch (RpcException e) when (e.StatusCode == StatusCode.AlreadyExists)
            {
                return watch.Elapsed.TotalSeconds;
            }
            catch (RpcException e) when (e.StatusCode == StatusCode.Unavailable)
            {
                await Task.Delay(10);
            }
        }

        throw new TimeoutException($"no write was accepted within {WaitTimeout}");
    }

    private static async Task<HashSet<string>> RunningAsync(ManagerProcesses managers, int dead)
    {
        using var channel = managers.Open(managers.Addresses[(dead + 1) % managers.Addresses.Count]);
        var tasks = await new ControlClient(channel).ListTasksAsync(new ListTasksRequest());
        return [.. tasks.Tasks.Where(t => t.Status.State == TaskState.Running && t.DesiredState == TaskState.Running).Select(t => t.Id)];
    }

    private static async Task<int> DownAsync(ManagerProcesses managers, int dead)
    {
        using var channel = managers.Open(managers.Addresses[(dead + 1) % managers.Addresses.Count]);
        var nodes = await new ControlClient(channel).ListNodesAsync(new ListNodesRequest());
        return nodes.Nodes.Count(n => n.ManagerStatus is null && n.Status.State == NodeStatus.Types.State.Down);
    }
}
