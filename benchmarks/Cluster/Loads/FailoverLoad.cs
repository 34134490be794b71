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

/// <summary>The leader fails; when is a write accepted again, beside etcd with its defaults, and did any task or node suffer.</summary>
internal static class FailoverLoad
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan Settle = TimeSpan.FromSeconds(5);

    /// <summary>Every fault that this user can cause.</summary>
    public static LeaderFault[] DefaultFaults => Environment.IsPrivilegedProcess
        ? Enum.GetValues<LeaderFault>()
        : [LeaderFault.Killed, LeaderFault.Suspended];

    public static async Task RunAsync(
        int managerCount, int agentCount, int tasks, int rounds, LeaderFault[] faults, string disk, Report report)
    {
        using var directories = new LoadDirectories(disk);
        var needsDisks = faults.Contains(LeaderFault.HungDisk);
        await using var disks = needsDisks ? await LoopDisks.CreateAsync(directories.Disk, managerCount) : null;
        await using var etcdDisks = needsDisks
            ? await LoopDisks.CreateAsync(directories.Disk, EtcdProcesses.Members)
            : null;
        await using var managers = await ManagerProcesses.StartAsync(managerCount, directories.Disk, disks: disks);
        await LoadServices.DrainManagersAsync(managers);
        await using var fleet = await AgentFleet.StartAsync(managers, agentCount, directories.Memory);
        using (var channel = managers.Open(managers.Addresses[0]))
        {
            await new ControlClient(channel).CreateServiceAsync(new CreateServiceRequest { Spec = LoadServices.Spec("steady", tasks) });
        }

        await Task.Delay(Settle);
        report.Line($"{managerCount} managers, {agentCount} agents, {tasks} tasks");
        report.Row("round", "fault", "write s", "etcd s", "sessions s", "tasks moved", "nodes down");
        var results = new List<FailoverRound>();
        for (var round = 1; round <= rounds; round++)
        {
            // The faults alternate, so that each meets the same load on the machine.
            foreach (var fault in faults)
            {
                var result = await RunRoundAsync(
                    managers, fleet, fault, $"write-{results.Count}", () => EtcdAsync(directories.Disk, etcdDisks, fault));
                results.Add(result);
                report.Row(
                    round, fault, result.WriteSeconds, result.EtcdSeconds, (object?)result.SessionsSeconds ?? "-",
                    result.TasksMoved, result.NodesDown);
            }
        }

        FailoverSummary.Write(results, report);
        var pause = await GracefulStopAsync(managers);
        report.Line($"slowest write while the leader shuts down on SIGTERM: {pause:F2} s");
        report.Set("gracefulStopWriteMaxSeconds", pause);
    }

    private static async Task<FailoverRound> RunRoundAsync(
        ManagerProcesses managers, AgentFleet fleet, LeaderFault fault, string name, Func<Task<double>> measureEtcd)
    {
        var before = await LoadServices.RunningIdsAsync(managers, 0);
        var failed = await managers.LeaderAsync();
        double write;
        double? sessions = null;
        if (fault == LeaderFault.HungDisk)
        {
            // Its process goes on serving its agents.
            write = await managers.Disks!.WhileFrozenAsync(failed, () => WriteAsync(managers, failed, name));
        }
        else
        {
            managers[failed].Fail(isSilent: fault == LeaderFault.Suspended);
            var connected = ConnectedAsync(fleet, managers.Addresses[failed]);
            write = await WriteAsync(managers, failed, name);
            sessions = await connected;
        }

        await managers[failed].KillAsync();
        var etcd = await measureEtcd();
        var moved = before.Except(await LoadServices.RunningIdsAsync(managers, failed + 1)).Count();
        var down = await DownAsync(managers, failed);
        managers.Restart(failed);
        await managers.ReadyAsync();

        // Agents stay with those that stayed up: the next leader would be killed with none.
        await fleet.SpreadAsync(managers.Addresses);
        await Task.Delay(Settle);
        return new FailoverRound(fault, write, etcd, sessions, moved, down);
    }

    private static async Task<double> EtcdAsync(string disk, LoopDisks? disks, LeaderFault fault)
    {
        await using var etcd = await EtcdProcesses.StartAsync(disk, isSecure: true, disks);
        using var channel = etcd.Open(etcd.Follower);
        var (client, put) = (new KV.KVClient(channel), new PutRequest { Key = ByteString.CopyFromUtf8("key") });
        await client.PutAsync(put);
        await Task.Delay(Settle / 2);
        double seconds;
        if (fault == LeaderFault.HungDisk)
        {
            seconds = await disks!.WhileFrozenAsync(etcd.LeaderIndex, () => PutAsync(client, put));
        }
        else
        {
            etcd.LeaderProcess.Fail(isSilent: fault == LeaderFault.Suspended);
            seconds = await PutAsync(client, put);
        }

        await etcd.KillAllAsync();
        return seconds;
    }

    // etcd loses a write that it has forwarded to the dead leader, so each attempt has a short deadline.
    private static async Task<double> PutAsync(KV.KVClient client, PutRequest put)
    {
        var watch = Stopwatch.StartNew();
        while (!(await Task.WhenAny(client.PutAsync(put, deadline: DateTime.UtcNow.AddMilliseconds(50)).ResponseAsync)).IsCompletedSuccessfully)
        {
            await (watch.Elapsed < WaitTimeout ? Task.Delay(1) : throw new TimeoutException($"etcd accepted no write within {WaitTimeout}"));
        }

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
