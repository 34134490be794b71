using System.CommandLine;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Agent.Backups;
using SwarmOrleans.Agent.Networks;
using SwarmOrleans.Contracts;
using SwarmOrleans.Daemon;
using SwarmOrleans.Daemon.Footprint;
using SwarmOrleans.Daemon.Starting;
using SwarmOrleans.Proxy;
using SwarmOrleans.Security;
using SwarmOrleans.ServiceDefaults;
using SwarmOrleans.Store.Log;

if (!RuntimeFeature.IsDynamicCodeCompiled)
{
    EmbeddedSqlite.Register();
}

// The network daemon runs on every node all the time: started the usual way, it does not load the command line parser.
return await (args is [NetworkDaemon.Command, NetworkDaemon.StateOption, var directory, .. ([] or [NetworkDaemon.ExitOption]) and var rest]
    ? RunNetworkDaemonAsync(directory, exitsWithState: rest.Length > 0)
    : args is [ProxyProtocol.Command, var state, .. var ids] ? RunProxyAsync(state, ids)
    : args is [PauseWatchdog.Command, var socket, var limit, .. var containers]
        ? PauseWatchdog.RunAsync(socket, limit, containers, TimeProvider.System)
    : ParseAsync(args));

static async Task<int> RunNetworkDaemonAsync(string stateDirectory, bool exitsWithState)
{
    using var trimmer = new MemoryTrimmer(TimeProvider.System);
    return await NetworkDaemon.RunAsync(stateDirectory, exitsWithState, TimeProvider.System);
}

// Apart, so that no other process loads the proxy's assemblies.
[MethodImpl(MethodImplOptions.NoInlining)]
static async Task<int> RunProxyAsync(string stateDirectory, string[] ids)
{
    using var trimmer = new MemoryTrimmer(TimeProvider.System);
    return await ProxyDaemon.RunAsync(stateDirectory, ids, TimeProvider.System);
}

// Signals are handled below. By itself the parser would end the process two seconds after one, whatever still has to be brought to an end.
static Task<int> ParseAsync(string[] args) => NodeCommand.Create(RunAsync).InvokeAsync(args, new InvocationConfiguration { ProcessTerminationTimeout = null });

static async Task<int> RunAsync(Func<NodeOptions> parse, LogLevel level, CancellationToken cancellationToken)
{
    using var stopping = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
    using var onTerm = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);
    using var onInt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);
    await using var telemetry = Telemetry.Start("swarmd", level);
    try
    {
        await NodeProcess.RunAsync(parse(), telemetry.LoggerFactory, stopping.Token);
        return 0;
    }
    catch (OperationCanceledException) when (stopping.IsCancellationRequested)
    {
        return 0;
    }
    catch (Exception e) when (OperatorErrors.Includes(e))
    {
        await Console.Error.WriteLineAsync($"swarmd: {OperatorErrors.Describe(e)}");
        return 1;
    }

    void Stop(PosixSignalContext context)
    {
        context.Cancel = true;
        stopping.Cancel();
    }
}
