using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Sessions;

// The node's description. It comes from the engine, but no session depends on the engine.
public sealed partial class SwarmAgent
{
    private static readonly TimeSpan DescriptionInterval = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan FirstDescriptionInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan DescriptionTimeout = TimeSpan.FromSeconds(2);

    private volatile NodeDescription? _machine;

    /// <summary>The executor's last description of the machine; null until it has given one.</summary>
    public NodeDescription? Machine => _machine;

    private async Task<NodeDescription> DescribeAsync(CancellationToken cancellationToken)
    {
        var machine = await _executor.DescribeAsync(cancellationToken);
        _machine = machine;
        return Complete(machine);
    }

    // Null makes the managers keep the description that they have.
    private async Task<NodeDescription?> DescribeForSessionAsync(CancellationToken cancellationToken)
    {
        try
        {
            var timeout = _machine is null ? Timeout.InfiniteTimeSpan : DescriptionTimeout;
            return await DescribeAsync(cancellationToken).WaitAsync(timeout, options.TimeProvider, cancellationToken);
        }
        catch (Exception e) when (e is TaskException or TimeoutException && _machine is { } last)
        {
            return Complete(last);
        }
        catch (TaskException) when (options.Executor.EngineHealth?.Fault is not null)
        {
            return null;
        }
    }

    // A registration without them would remove the stored ones.
    private async Task<HostListenerReport?> DescribeListenersAsync(CancellationToken cancellationToken)
    {
        if (options.Listeners is not { } listeners)
        {
            return null;
        }

        try
        {
            await listeners.Scanned.WaitAsync(DescriptionTimeout, options.TimeProvider, cancellationToken);
        }
        catch (TimeoutException)
        {
            // A heartbeat brings them later.
        }

        return listeners.Report;
    }

    private NodeDescription Complete(NodeDescription machine)
    {
        var description = machine.Clone();
        if (options.Hostname.Length > 0)
        {
            description.Hostname = options.Hostname;
        }

        description.MachineName = options.MachineName == description.Hostname ? "" : options.MachineName;
        description.TlsInfo = options.TlsInfo?.Invoke() ?? description.TlsInfo;
        ProtocolLevels.Advertise(description, allowsExec: !options.DisablesExec);
        options.OnDescription?.Invoke(description);
        return description;
    }

    // The machine may change while the agent runs: a new description needs a new session.
    private async Task WatchDescriptionAsync(NodeDescription? described, CancellationToken cancellationToken)
    {
        var interval = described is null ? FirstDescriptionInterval : DescriptionInterval;
        while (true)
        {
            await Task.Delay(interval, options.TimeProvider, cancellationToken);
            try
            {
                if (!(await DescribeAsync(cancellationToken)).Equals(described))
                {
                    throw new SessionOutdatedException("the node's description has changed");
                }
            }
            catch (TaskException)
            {
                // The engine is away, which the node's conditions report.
            }
        }
    }
}
