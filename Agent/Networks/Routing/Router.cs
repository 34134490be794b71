namespace SwarmOrleans.Agent.Networks;

/// <summary>The node's router, a network namespace: applies desired states to the kernel. For one caller at a time.</summary>
/// <param name="shell">Runs scripts.</param>
/// <param name="time">Clock.</param>
/// <param name="withdraw">Called when another node reports a failed task.</param>
/// <param name="readmit">Called when it reports that such a task runs again.</param>
internal sealed class Router(
    IShell shell, TimeProvider time, Action<string, string> withdraw, Action<string, string>? readmit = null)
    : IDisposable
{
    private readonly LoadBalancerRules _balancers = new();

    // False while the kernel's state may differ from Applied.
    private bool _isKnown;

    /// <summary>Null while there is no router.</summary>
    public RouterConfig? Applied { get; private set; }

    /// <summary>The kernel has the state of <see cref="Applied"/>.</summary>
    public bool IsWorking => _isKnown && Applied is not null;

    /// <summary>Those of the last state that was applied.</summary>
    public string OwnPorts { get; private set; } = "";

    public PeerProtocols? Peers { get; private set; }

    public required ConnectionReset Resets { get; init; }

    /// <summary>A router that is no longer needed stays until <see cref="RemoveAsync"/>, since the next task often follows at once.</summary>
    /// <param name="desired">The desired state.</param>
    /// <param name="change">Its difference from that of the previous call; null if it is unknown.</param>
    /// <param name="cancellationToken">Takes effect after the script.</param>
    public async Task ApplyAsync(RouterConfig? desired, RouterChange? change, CancellationToken cancellationToken)
    {
        if (desired is null || (Applied is null && !desired.IsNeeded))
        {
            await (_isKnown && Applied is null ? Task.CompletedTask : RemoveAsync());
            return;
        }

        var known = IsWorking ? change : null;
        var script = known is null
            ? RouterScript.Restore(desired, _balancers)
            : RouterScript.Change(known, desired, _balancers);
        if (known is not null && desired.OwnPorts != OwnPorts)
        {
            script = RouterScript.ChangeOwnPorts(desired) + script;
        }

        if (script.Length > 0)
        {
            await shell.RunAsync(script, cancellationToken);
        }

        OwnPorts = desired.OwnPorts;
        if (StaleFlows.After(known, desired) is { } stale)
        {
            using var router = NetworkNamespace.Open(HostNames.RouterPath);
            Conntrack.DeleteUdp(router, stale.InRouter);
            if (stale.HavePortsChanged)
            {
                Conntrack.DeleteUdp(NetworkNamespace.Host, stale.OnHost);
            }
        }

        // The next SYN from that port, of this connection or a later one, passes the load balancer again.
        if (LostFlows.StaleHandshakes(known, desired) is { } isStale)
        {
            using var router = NetworkNamespace.Open(HostNames.RouterPath);
            Conntrack.DeleteUnansweredTcp(router, isStale);
        }

        _ = Resets.ResetAsync(LostFlows.TasksToReset(known, desired));
        _ = Resets.CheckAsync(LostFlows.TasksToCheck(known, desired));
        (Applied, _isKnown) = (desired, true);
        if (Peers is null)
        {
            Peers = new PeerProtocols(time, withdraw, readmit);
        }
    }

    /// <summary>Makes the next <see cref="ApplyAsync"/> write everything.</summary>
    public void Invalidate()
    {
        _isKnown = false;
        Dispose();
    }

    public async Task RemoveAsync()
    {
        Invalidate();
        await shell.RunAsync(RouterScript.Remove, CancellationToken.None);
        (Applied, _isKnown) = (null, true);
    }

    /// <summary>Closes the agent's sockets and leaves the router running.</summary>
    public void Dispose()
    {
        Peers?.Dispose();
        Peers = null;
    }
}
