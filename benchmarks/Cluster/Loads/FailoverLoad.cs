using System.Diagnostics;
using Google.Protobuf;
using Grpc.Core;
using SwarmOrleans.Benchmarks.ClusterLoad.Agents;
using SwarmOrleans.Benchmarks.ClusterLoad.Etcd;
using SwarmOrleans.Benchmarks.ClusterLoad.Processes;
using SwarmOrleans.Benchmarks.ClusterLoad.Reporting;
using SwarmOrleans.Contracts;
using ControlClient = SwarmOrleans.Contracts.Control.ControlClient;

namespace SwarmOrleans.Benchmarks.ClusterLoad.Loads;

/// <summary>The leader is killed or suspended; when is a write accepted again, beside etcd with its defaults, and did any task or node suffer.</summary>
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
        foreach (var isSilent in (bool[])[false, true])
        {
            report.Line($"{managerCount} managers, {agentCount} agents, {tasks} tasks; the leader is {(isSilent ? "suspended" : "killed")}");
            await RunRoundsAsync(managers, fleet, isSilent, rounds, directories.Disk, report);
        }

        var pause = await GracefulStopAsync(managers);
        report.Line($"slowest write while the leader shuts down on SIGTERM: {pause:F2} s");
        report.Set("gracefulStopWriteMaxSeconds", pause);
    }

    private static async Task RunRoundsAsync(ManagerProcesses managers, AgentFleet fleet, bool isSilent, int rounds, string disk, Report report)
    {
        var (before, name) = (await LoadServices.RunningIdsAsync(managers, 0), isSilent ? "silentFailover" : "failover");
        report.Row("round", "write s", "etcd s", "sessions s", "tasks moved", "nodes down");
        var (writes, etcd, sessions) = (new List<double>(), new List<double>(), new List<double>());
        var (moved, down) = (0, 0);
        for (var round = 1; round <= rounds; round++)
        {
            var failed = await managers.LeaderAsync();
            managers[failed].Fail(isSilent);
            var connected = ConnectedAsync(fleet, managers.Addresses[failed]);
            writes.Add(await WriteAsync(managers, failed, $"{name}-{round}"));
            sessions.Add(await connected);
            await managers[failed].KillAsync();
            etcd.Add(await EtcdAsync(disk, isSilent));
            var (lost, nodes) = (before.Except(await LoadServices.RunningIdsAsync(managers, failed + 1)).Count(), await DownAsync(managers, failed));
            (moved, down) = (moved + lost, down + nodes);
            report.Row(round, writes[^1], etcd[^1], sessions[^1], lost, nodes);
            managers.Restart(failed);
            await managers.ReadyAsync();

            // Agents stay with those that stayed up: the next leader would be killed with none.
            await fleet.SpreadAsync(managers.Addresses);
            await Task.Delay(Settle);
        }

        var ratio = Report.Median(writes) / Report.Median(etcd);
        report.Line($"write accepted again: median {Report.Median(writes):F2} s, longest {writes.Max():F2} s; etcd {Report.Median(etcd):F2} s; ratio {ratio:F2}");
        report.Line($"every agent has a session again: median {Report.Median(sessions):F2} s, longest {sessions.Max():F2} s");
        report.Set($"{name}SessionsMaxSeconds", sessions.Max());
        report.Set($"{name}WriteP50Seconds", Report.Median(writes));
        report.Set($"{name}WriteMaxSeconds", writes.Max());
        report.Set($"{name}RatioToEtcd", ratio);
        report.Set(isSilent ? "silentTasksMoved" : "tasksMoved", moved);
        report.Set(isSilent ? "silentNodesDown" : "nodesDown", down);
    }

    // etcd loses a write that it has forwarded to the dead leader, so each attempt has a short deadline.
    private static async Task<double> EtcdAsync(string disk, bool isSilent)
    {
        await using var etcd = await EtcdProcesses.StartAsync(disk, isSecure: true);
        using var channel = etcd.Open(etcd.Follower);
        var (client, put) = (new KV.KVClient(channel), new PutRequest { Key = ByteString.CopyFromUtf8("key") });
        await client.PutAsync(put);
        await Task.Delay(Settle / 2);
        etcd.LeaderProcess.Fail(isSilent);
        var watch = Stopwatch.StartNew();
        while (!(await Task.WhenAny(client.PutAsync(put, deadline: DateTime.UtcNow.AddMilliseconds(50)).ResponseAsync)).IsCompletedSuccessfully)
        {
            await (watch.Elapsed < WaitTimeout ? Task.Delay(1) : throw new TimeoutException($"etcd accepted no write within {WaitTimeout}"));
        }

        watch.Stop();
        await etcd.KillAllAsync();
        return watch.Elapsed.TotalSeconds;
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

    private static async Task<int> DownAsync(ManagerProcesses managers, int dead)
    {
        using var channel = managers.Open(managers.Addresses[(dead + 1) % managers.Addresses.Count]);
        var nodes = await new ControlClient(channel).ListNodesAsync(new ListNodesRequest());
        return nodes.Nodes.Count(n => n.ManagerStatus is null && n.Status.State == NodeStatus.Types.State.Down);
    }
}
