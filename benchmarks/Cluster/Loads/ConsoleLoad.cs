using System.Diagnostics;
using Grpc.Core;
using SwarmOrleans.Benchmarks.ClusterLoad.Agents;
using SwarmOrleans.Benchmarks.ClusterLoad.Processes;
using SwarmOrleans.Benchmarks.ClusterLoad.Reporting;
using SwarmOrleans.Contracts;
using ControlClient = SwarmOrleans.Contracts.Control.ControlClient;
using WatchClient = SwarmOrleans.Contracts.Watch.WatchClient;

namespace SwarmOrleans.Benchmarks.ClusterLoad.Loads;

/// <summary>Open pages of the web console: what they cost their manager while nothing changes, and how soon they show a change.</summary>
internal static class ConsoleLoad
{
    private const int TasksPerService = 1000;
    private static readonly TimeSpan Settle = TimeSpan.FromSeconds(10);

    public static async Task RunAsync(int managerCount, int agents, int tasks, int pages, int rounds, double seconds, string disk, Report report)
    {
        using var directories = new LoadDirectories(disk);
        await using var managers = await ManagerProcesses.StartAsync(managerCount, directories.Disk, servesConsole: true);
        await LoadServices.DrainManagersAsync(managers);
        await using var fleet = await AgentFleet.StartAsync(managers, agents, directories.Memory);
        using var channel = managers.OpenSocket(0);
        var control = new ControlClient(channel);
        for (var i = 0; i * TasksPerService < tasks; i++)
        {
            await DeployAsync(control, $"service-{i}", Math.Min(tasks - (i * TasksPerService), TasksPerService));
        }

        var probe = await DeployAsync(control, "probe", 1);
        await using var visitor = await WebVisitor.LogInAsync(managers);
        await ChangesAsync(new WatchClient(channel), control, visitor, probe, rounds, report);
        await visitor.CloseAllAsync();
        await Task.Delay(Settle);
        var idle = await ShareAsync(managers[0], seconds);
        foreach (var path in (await PathsAsync(control)).Take(pages))
        {
            await visitor.OpenAsync(path);
        }

        await Task.Delay(Settle);
        var open = await ShareAsync(managers[0], seconds);
        report.Line($"{pages} open pages, {agents} nodes, {tasks} tasks: their manager uses {open:P1} of a core while nothing changes, and {idle:P1} with none open");
        report.Set("pages", pages);
        report.Set("managerCores", open);
        report.Set("managerCoresIdle", idle);
    }

    private static async Task<Service> DeployAsync(ControlClient control, string name, int tasks)
    {
        var service = (await control.CreateServiceAsync(new CreateServiceRequest { Spec = LoadServices.Spec(name, tasks) })).Service;
        await LoadServices.RunningAsync(control, service.Id, tasks, Stopwatch.StartNew());
        return service;
    }

    // A quarter looks at the swarm, the others at a service, node or task each.
    private static async Task<IEnumerable<string>> PathsAsync(ControlClient control)
    {
        var services = (await control.ListServicesAsync(new ListServicesRequest())).Services;
        var nodes = (await control.ListNodesAsync(new ListNodesRequest())).Nodes;
        var first = new ListTasksRequest { Filters = new ListTasksRequest.Types.Filters { ServiceIds = { services[0].Id } } };
        var tasks = (await control.ListTasksAsync(first)).Tasks;
        return Enumerable.Range(0, int.MaxValue).Select(i => (i % 4, i / 4) switch
        {
            (0, _) => "/",
            (1, var at) => $"/services/{services[at % services.Count].Id}",
            (2, var at) => $"/nodes/{nodes[at % nodes.Count].Id}",
            (_, var at) => $"/tasks/{tasks[at % tasks.Count].Id}",
        });
    }

    // From a task that the manager's store has as running to pages that show it.
    private static async Task ChangesAsync(WatchClient watch, ControlClient control, WebVisitor visitor, Service probe, int rounds, Report report)
    {
        var (swarm, own) = (await visitor.OpenAsync("/"), await visitor.OpenAsync($"/services/{probe.Id}"));
        using var call = watch.Watch(new WatchRequest { Entries = { new WatchRequest.Types.WatchEntry { Kind = "task", Action = WatchActionKind.WatchActionUpdate } } });
        await call.ResponseStream.MoveNext(CancellationToken.None);
        var delays = new List<(double Swarm, double Own)>();
        for (var i = 2; i < rounds + 2; i++)
        {
            var running = RunsAsync(call.ResponseStream, probe.Id, (ulong)i);
            var (onSwarm, onOwn) = (swarm.ShowsAsync($">{i}/{i}</td>"), own.ShowsAsync($"{i} of {i} run"));
            await ScaleAsync(control, probe.Id, (ulong)i);
            var begin = await running;
            delays.Add((Stopwatch.GetElapsedTime(begin, await onSwarm).TotalSeconds, Stopwatch.GetElapsedTime(begin, await onOwn).TotalSeconds));
        }

        report.Line($"from a task that runs in the store to the page: the swarm's ({swarm.Length / 1024} KiB) {Words(delays.Select(d => d.Swarm))}, the service's {Words(delays.Select(d => d.Own))}");
        report.Set("secondsToSwarmPage", Report.Median(delays.Select(d => d.Swarm)));
        report.Set("secondsToSwarmPageMax", delays.Max(d => d.Swarm));
        report.Set("secondsToServicePage", Report.Median(delays.Select(d => d.Own)));
        report.Set("secondsToServicePageMax", delays.Max(d => d.Own));
    }

    private static string Words(IEnumerable<double> seconds) => $"{Report.Median(seconds):F2} s, at most {seconds.Max():F2} s";

    private static async Task<long> RunsAsync(IAsyncStreamReader<WatchMessage> changes, string serviceId, ulong slot)
    {
        while (await changes.MoveNext(CancellationToken.None))
        {
            if (changes.Current.Events.Any(e => e.Object.Task is { } task && task.ServiceId == serviceId && task.Slot == slot && task.Status.State == TaskState.Running))
            {
                return Stopwatch.GetTimestamp();
            }
        }

        throw new InvalidOperationException("the manager ended the changes");
    }

    private static async Task ScaleAsync(ControlClient control, string serviceId, ulong tasks)
    {
        while (true)
        {
            var service = (await control.GetServiceAsync(new GetServiceRequest { ServiceId = serviceId })).Service;
            service.Spec.Replicated.Replicas = tasks;
            try
            {
                await control.UpdateServiceAsync(new UpdateServiceRequest { ServiceId = serviceId, ServiceVersion = service.Meta.Version, Spec = service.Spec });
                return;
            }
            catch (RpcException e) when (e.Status.Detail.StartsWith("update out of sequence", StringComparison.Ordinal))
            {
                // Its managers have written it meanwhile.
            }
        }
    }

    private static async Task<double> ShareAsync(ChildProcess manager, double seconds)
    {
        var (cpu, watch) = (manager.CpuSeconds, Stopwatch.StartNew());
        await Task.Delay(TimeSpan.FromSeconds(seconds));
        return (manager.CpuSeconds - cpu) / watch.Elapsed.TotalSeconds;
    }
}
