using System.Diagnostics;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Linux;
using SwarmOrleans.Agent.Networks;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Routes;

/// <summary>Starts the ingress proxy as a detached copy of this program.</summary>
internal sealed class ProxyLauncher(string stateDirectory, TimeProvider time)
{
    // The Debian package creates it.
    private const string UserName = "swarmd-proxy";

    // The proxy gets none of the agent's variables, which may hold credentials, except those of the runtime.
    private const string RuntimePrefix = "DOTNET_";

    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    private static readonly Dictionary<string, string> Variables = new()
    {
        ["DOTNET_SYSTEM_NET_SOCKETS_INLINE_COMPLETIONS"] = "1",
        ["DOTNET_GCgen0size"] = "800000",
        ["DOTNET_gcConcurrent"] = "0",
        ["DOTNET_EnableDiagnostics"] = "0",
    };

    private readonly string[] _program = DaemonLauncher.ProgramLine();

    /// <exception cref="IOException">It does not start.</exception>
    public async Task<ProxyConnection> StartAsync(CancellationToken cancellationToken)
    {
        var log = Path.ChangeExtension(ProxyProtocol.PidFileIn(stateDirectory), "log");
        string[] ids = User() is { } user ? [$"{user.User}", $"{user.Group}"] : [];
        var start = new ProcessStartInfo(
            _program[0], [.. _program[1..], ProxyProtocol.Command, stateDirectory, .. ids]);
        start.Environment.Keys.Where(k => k is not ("PATH" or "HOME") && !k.StartsWith(RuntimePrefix, StringComparison.Ordinal)).ToList().ForEach(k => start.Environment.Remove(k));
        Variables.ToList().ForEach(v => start.Environment.TryAdd(v.Key, v.Value));
        File.Delete(ProxyProtocol.SocketIn(stateDirectory));
        using var process = DetachedProcess.Start(start, log);
        var begin = time.GetTimestamp();
        while (!process.HasExited && time.GetElapsedTime(begin) < StartTimeout)
        {
            if (await ProxyConnection.OpenAsync(stateDirectory, time, cancellationToken) is { } connection)
            {
                return connection;
            }

            // A refused connection is an exception, and on a slow machine frequent ones starve the proxy.
            await Task.Delay(PollInterval + (time.GetElapsedTime(begin) / 10), time, cancellationToken);
        }

        process.Kill();
        throw new IOException($"its process did not start; see {log}");
    }

    private static UnixUser? User()
    {
        try
        {
            return UnixUsers.Nobody is null ? null : UnixUsers.Parse(UserName);
        }
        catch (TaskException)
        {
            return UnixUsers.Nobody;
        }
    }
}
