using System.Diagnostics;
using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using SwarmOrleans.Benchmarks.ClusterLoad.Processes;
using SwarmOrleans.Benchmarks.ClusterLoad.Reporting;
using SwarmOrleans.Benchmarks.Micro.StoreFigures;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Silo.Diagnosing;
using SwarmOrleans.Silo.Ingress;
using SwarmOrleans.Silo.Monitoring;
using SwarmOrleans.Silo.Streams;
using SwarmOrleans.Store;

namespace SwarmOrleans.Benchmarks.ClusterLoad.Loads;

/// <summary>
/// What the list of problems costs while nothing changes, in a process that has only it and a store: in a manager, the
/// noise of the heartbeats is larger. Calls to agents and grains end at once, so their transport is not measured.
/// </summary>
internal static class ProblemsLoad
{
    private const int TasksPerService = 50;

    private static readonly TimeSpan ReadInterval = TimeSpan.FromSeconds(3);

    public static async Task RunAsync(int nodes, int tasks, double seconds, Report report)
    {
        var options = new SwarmStoreOptions { ManagerId = "bench", BootId = "boot", Keyring = Keyring.Generate() };
        await using var store = new SwarmStore(options);
        store.Attach(new InstantLog(store));
        await StoredState.FillAsync(store, tasks, nodes, TasksPerService);
        await AddRoutesAsync(store);
        var list = new ProblemList(TimeProvider.System);
        GC.Collect();
        await Task.Delay(ReadInterval);
        var without = await MeasureAsync(list, seconds);

        using var stop = new CancellationTokenSource();
        var monitor = await MonitorOfAsync(store, list);
        var watch = Stopwatch.StartNew();
        var running = monitor.RunAsync(stop.Token);
        await monitor.Begun;
        var firstPass = watch.Elapsed.TotalSeconds;
        await Task.Delay(ReadInterval);
        var healthy = await MeasureAsync(list, seconds);
        var whenHealthy = list.List().Count;

        await FailNodesAsync(store, nodes / 10);
        await Task.Delay(ReadInterval * 3);
        var ill = await MeasureAsync(list, seconds);
        await stop.CancelAsync();
        await Task.WhenAny(running);

        report.Line($"{nodes} nodes, {tasks} tasks, a route for each {TasksPerService}; first pass {firstPass:F2} s");
        report.Row("state", "problems", "% of a core");
        report.Row("no list", 0, without * 100);
        report.Row("healthy", whenHealthy, healthy * 100);
        report.Row("a tenth down", list.List().Count, ill * 100);
        report.Set("coresWithoutList", without);
        report.Set("coresHealthy", healthy);
        report.Set("coresWithProblems", ill);
    }

    private static NodeExamination Healthy(string id) =>
        new() { NodeId = id, Version = "1", Mtu = 1500, Session = new Way(), CarriesNetworks = true };

    private static async Task<ProblemMonitor> MonitorOfAsync(SwarmStore store, ProblemList list)
    {
        var time = TimeProvider.System;
        var facts = new HealthFacts(() => null, time);
        var silent = new NoAgents();
        var checks = new ChecksProbe(store, silent, facts, RandomIdSource.Secure, time);
        await checks.AcceptAsync(new Diagnosis { Nodes = { store.Current.All<Node>().Select(n => Healthy(n.Id)) } });
        IProblemProbe[] probes =
        [
            new SettingsProbe(store, time),
            new ProxiesProbe(store, new ProxyStatuses(store, silent, time)),
            new RequestsProbe(store, () => null, time),
            new HostsProbe(store, silent),
            new OomProbe(store, facts, time),
            checks,
        ];
        return new ProblemMonitor(store, list, probes, time, NullLogger<ProblemMonitor>.Instance);
    }

    // It reads the list as often as an open page of the console.
    private static async Task<double> MeasureAsync(ProblemList list, double seconds)
    {
        var before = Environment.CpuUsage.TotalTime;
        var watch = Stopwatch.StartNew();
        while (watch.Elapsed.TotalSeconds < seconds)
        {
            await Task.Delay(ReadInterval);
            list.List();
        }

        return (Environment.CpuUsage.TotalTime - before) / watch.Elapsed;
    }

    private static async Task AddRoutesAsync(SwarmStore store)
    {
        var config = new IngressConfig { Id = IngressConfig.RowId, Spec = new IngressSpec { Enabled = true } };
        await StoredState.CommitAsync(store, new StoreTransaction().Create(config));
        foreach (var node in store.Current.All<Node>())
        {
            var proxy = node.Clone();
            await StoredState.CommitAsync(store, new StoreTransaction().Update(proxy));
        }

        foreach (var service in store.Current.All<Service>())
        {
            var host = $"{service.Spec.Annotations.Name}.internal";
            var routed = service.Clone();
            routed.Spec.Routes.Add(new ServiceRoute { Host = host, TargetPort = 80 });
            var certificate = new HostCertificate { Id = host, NotAfter = new() { Seconds = int.MaxValue } };
            await StoredState.CommitAsync(store, new StoreTransaction().Update(routed).Create(certificate));
        }
    }

    private static async Task FailNodesAsync(SwarmStore store, int count)
    {
        foreach (var node in store.Current.All<Node>().Take(count))
        {
            var down = node.Clone();
            down.Status.State = NodeStatus.Types.State.Down;
            await StoredState.CommitAsync(store, new StoreTransaction().Update(down));
        }
    }

    private sealed class NoAgents : INodeStreams, IHostLookup, IExaminer
    {
        public Task<IPAddress[]?> ResolveAsync(string host, CancellationToken cancellationToken) =>
            Task.FromResult<IPAddress[]?>(null);

        public Task<bool> IsProxyOfAsync(string nodeId, IPEndPoint endpoint, CancellationToken cancellationToken) =>
            Task.FromResult(false);

        public Task<bool> IsProxyAsync(
            string host, IPAddress address, IngressConfig config, CancellationToken cancellationToken) =>
            Task.FromResult(false);

        public Task<Examination> CheckAsync(IReadOnlyList<string> nodeIds, CancellationToken cancellationToken) =>
            Task.FromResult(new Examination { Nodes = { nodeIds.Select(Healthy) } });

        public Task<NodeStream> OpenAsync(string nodeId, string protocol, CancellationToken cancellationToken) =>
            Task.FromCanceled<NodeStream>(new CancellationToken(canceled: true));
    }
}
