using System.Collections.Concurrent;
using System.Net;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Networks;

/// <content>The steps in the life of a local task.</content>
public sealed partial class OverlayNetworking
{
    private const int MaxCheckedNetworks = 1024;

    // The first covers a manager that lags behind the one that stopped the task; the second, connections of load
    // balancers.
    private static readonly TimeSpan RemovalTimeout = TimeSpan.FromSeconds(2), DrainTimeout = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, bool> _checkedNetworks = [];
    private readonly ConcurrentDictionary<string, long> _processes = [];

    /// <summary>Registers the stored tasks before the router is first configured, so that it never drops their traffic.</summary>
    internal void Adopt(IEnumerable<SwarmTask> tasks)
    {
        var running = new List<string>();
        foreach (var task in tasks)
        {
            try
            {
                if (Join(task) is not null && task.Status?.State == TaskState.Running && !task.IsGuestRange())
                {
                    running.Add(task.Id);
                }
            }
            catch (TaskException)
            {
                // Its controller reports the same error.
            }
        }

        // That file is on tmpfs.
        var isFirstStartSinceBoot = !File.Exists(HostNames.ConfigFile);
        if (isFirstStartSinceBoot)
        {
            _state.ChangeWithdrawal(withdrawal => withdrawal.NoteBoot(running));
        }
    }

    /// <summary>Unless it has ended, the task needs its overlay networks until <see cref="Leave"/>.</summary>
    /// <returns>Null for a task that has ended or has no overlay network.</returns>
    /// <exception cref="TaskException">One of its networks cannot be used on this node.</exception>
    internal LocalTask? Join(SwarmTask task)
    {
        if (task.Status?.State > TaskState.Running || LocalTask.Of(task) is not { } local)
        {
            _state.Withdraw(task.Id);
            return null;
        }

        if (_checkedNetworks.Count >= MaxCheckedNetworks)
        {
            // Most are gone by now. The others are only checked once more.
            _checkedNetworks.Clear();
        }

        foreach (var network in LocalTask.NetworksOf([local]).Where(n => !n.IsIngress && _checkedNetworks.TryAdd(n.Id, true)))
        {
            if (HostRoutes.Clashes(network, HostRoutes.Read()) is { Count: > 0 } clashes)
            {
                LogClash(_options.Logger, network.Name, string.Join(", ", clashes));
            }
        }

        _state.Join(local);
        return local;
    }

    internal bool HasTask(string taskId) => _state.Find(taskId) is not null;

    /// <summary>Waits until the router and the network daemon are ready for the task, and for its fence.</summary>
    /// <exception cref="TaskException">They cannot be configured at present.</exception>
    internal async Task ReadyAsync(string taskId, CancellationToken cancellationToken)
    {
        if (Refusal.Length > 0)
        {
            throw new TaskException($"overlay networking is unavailable on this node: {Refusal}", isTemporary: true);
        }

        var task = _state.Find(taskId);
        var daemon = task?.Attachments.Any(a => !a.Network.IsIngress) == true
            ? Daemon.EnsureAsync()
            : Task.CompletedTask;
        if (await AppliedAsync(cancellationToken) is { Length: > 0 } failure)
        {
            throw new TaskException($"cannot configure the node's router: {failure}", isTemporary: true);
        }

        if (task?.NeedsEncryption == true && !(_state.Self?.EncryptionKey.Length > 0))
        {
            throw new TaskException("the task is on an encrypted network, and the managers have no WireGuard key of this node", isTemporary: true);
        }

        await ReportAsync("cannot use the overlay driver", daemon.WaitAsync(cancellationToken));
        if (task is not null)
        {
            await _fence.WaitAsync(task.Source, cancellationToken);
        }
    }

    /// <summary>Completes the networking of a container that has just started: waits for its DNS and connects it to the routing mesh.</summary>
    /// <param name="task">The task.</param>
    /// <param name="processId">The container's process.</param>
    /// <param name="sandboxKey">The container's network namespace.</param>
    /// <param name="ownAddress">The address of the container's host name, if it has one.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="TaskException">It failed, and can be repeated.</exception>
    internal async Task AttachAsync(LocalTask task, long processId, string sandboxKey, uint? ownAddress, CancellationToken cancellationToken)
    {
        if (task.Attachments.Any(a => !a.Network.IsIngress))
        {
            await ReportAsync("cannot set up DNS in the container", Daemon.AwaitDnsAsync(sandboxKey).WaitAsync(cancellationToken));
        }

        foreach (var (network, address) in task.Attachments.Where(a => a.Network.IsIngress))
        {
            var link = new IngressLink(
                IPAddress.Parse(Subnet.Format(address)),
                ownAddress is { } own ? IPAddress.Parse(Subnet.Format(own)) : null,
                network.MtuWithin(_router.Applied?.Self.MeshMtu ?? Link.Mtu - Mesh.Overhead));
            await ReportAsync("cannot connect the container to the routing mesh", link.AttachAsync(processId));
        }
    }

    /// <summary>The task runs, so diagnostic checks may use its network namespace.</summary>
    internal void SetRunning(string taskId, long processId)
    {
        _processes[taskId] = processId;
        if (processId > 0)
        {
            _state.ChangeWithdrawal(withdrawal => withdrawal.NoteStarted(taskId));
        }
    }

    internal void SetStandalone(string taskId, StandaloneContainers containers) => _state.SetStandalone(taskId, containers);

    /// <summary>Removes a failed task from the load balancers of all nodes, without waiting for a manager (NET-15).</summary>
    internal void Withdraw(string taskId)
    {
        var others = _state.IsOpen(taskId) ? _state.LoadBalancersOf(taskId) : [];
        _state.Withdraw(taskId);
        if (others.Count == 0 || _router.Peers?.Removal is not { } removal)
        {
            return;
        }

        if (_state.Find(taskId)?.Source.Spec.RestartsInPlace() == true)
        {
            _ = removal.AnnounceExitAsync(taskId, others, _life.Token);
        }
        else
        {
            _ = removal.AnnounceAsync(taskId, others, _life.Token);
        }
    }

    /// <summary>Undoes <see cref="Withdraw"/> for a container that was started again.</summary>
    internal void Readmit(string taskId)
    {
        if (_state.Readmit(taskId))
        {
            _ = _router.Peers?.Removal.AnnounceRestartAsync(taskId, _state.LoadBalancersOf(taskId), _life.Token);
        }
    }

    /// <summary>The task has ended.</summary>
    internal void Leave(string taskId)
    {
        Withdraw(taskId);
        _processes.TryRemove(taskId, out _);
        _state.Leave(taskId);
    }

    /// <summary>
    /// Waits until no load balancer has the stopping task as a backend, then for the requests of proxies, at most for
    /// <paramref name="requestLimit"/>, and then briefly for its other connections.
    /// </summary>
    internal async Task DrainAsync(
        string taskId, long processId, TimeSpan requestLimit, CancellationToken cancellationToken)
    {
        // The managers' order matters here: each node learns of the replacement before it drops this task.
        await UntilAsync(() => !_state.IsOpen(taskId), RemovalTimeout, cancellationToken);
        await AppliedAsync(cancellationToken).WithinAsync(RemovalTimeout, Time, cancellationToken);
        var nodes = _state.LoadBalancersOf(taskId);
        await Task.WhenAll(
            _router.Peers?.Removal.WaitAsync(taskId, nodes, requestLimit, cancellationToken) ?? Task.CompletedTask,
            UntilAsync(() => HasRequests?.Invoke(taskId) != true, requestLimit, cancellationToken));
        await UntilAsync(() => Connections.CountIncoming(processId) == 0, DrainTimeout, cancellationToken);
    }

    private bool IsServing(string taskId) => _processes.GetValueOrDefault(taskId) > 0 && _state.IsLocalBackend(taskId);

    private static async Task ReportAsync(string what, Task work)
    {
        try
        {
            await work;
        }
        catch (NetworkException e)
        {
            throw new TaskException($"{what}: {e.Message}", isTemporary: true, inner: e);
        }
    }

    // Waits for the attempt that includes all changes so far, and returns its error.
    private async Task<string> AppliedAsync(CancellationToken cancellationToken)
    {
        var wanted = _state.Version;
        var last = Volatile.Read(ref _last);
        while (last.Version < wanted)
        {
            await last.Next.Task.OrCancelledAsync(cancellationToken);
            last = Volatile.Read(ref _last);
        }

        return last.Failure;
    }

    private async Task UntilAsync(Func<bool> condition, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var begin = Time.GetTimestamp();
        while (!condition() && Time.GetElapsedTime(begin) < timeout)
        {
            await Task.Delay(BatchInterval, Time, cancellationToken);
        }
    }

    [LoggerMessage(6303, LogLevel.Warning, "network {Network} overlaps {Devices}: its tasks cannot reach the hosts there; recreate it with another subnet")]
    private static partial void LogClash(ILogger logger, string network, string devices);
}
