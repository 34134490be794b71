using Microsoft.Extensions.Logging.Abstractions;
using SwarmOrleans.Agent.Networks;
using SwarmOrleans.Agent.Routes;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Benchmarks.Micro.OverlayFigures;

/// <summary>
/// The steps of an agent and its network daemon for one message, with real files. The router's script is not run.
/// </summary>
internal sealed class ChangePath : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory();
    private readonly OverlayState _state = new(KnownTasks.NodeId, () => { });
    private readonly LoadBalancerRules _balancers = new();
    private readonly ProxyConfig _proxy = new();
    private readonly OverlayStorage _storage;
    private readonly DaemonConfigReader _daemon;

    public ChangePath()
    {
        var files = new NetworkFiles(_directory.FullName);
        var config = Path.Combine(_directory.FullName, "config.json");
        _storage = new OverlayStorage(files, config, _state.ToMessage, NullLogger.Instance);
        _daemon = new DaemonConfigReader(config, files.BootConfig, error => throw new IOException(error));
        _state.Join(LocalTask.Of(KnownTasks.LocalTask)!);
    }

    public long ScriptBytes { get; private set; }

    public void Apply(AssignmentsMessage message)
    {
        _state.Apply(message);
        var plan = _state.Plan(HostLink.Ethernet)!;
        var script = plan.RouterChange is { } change
            ? RouterScript.Change(change, plan.Router!, _balancers)
            : RouterScript.Restore(plan.Router!, _balancers);
        ScriptBytes += script.Length;
        StaleFlows.After(plan.RouterChange, plan.Router!);
        _storage.Save(plan, daemonReadsChanges: true);
        _proxy.SetOpen(plan.Open, plan.Change?.OpenedOrClosed);
        _daemon.Read();
    }

    public void Dispose() => _directory.Delete(recursive: true);
}
