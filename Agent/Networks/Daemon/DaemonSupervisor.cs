using System.Diagnostics;
using System.Net.Sockets;
using System.Text.Json;

namespace SwarmOrleans.Agent.Networks;

/// <summary>The agent's side of the network daemon: starts it, replaces one that hangs or is of another build, and stops it.</summary>
internal sealed class DaemonSupervisor(IDaemonLauncher launcher, TimeProvider time)
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(15), StartTimeout = TimeSpan.FromSeconds(30), PollInterval = TimeSpan.FromMilliseconds(50);

    private readonly Lock _lock = new();
    private Task _ensuring = Task.CompletedTask;
    private int _process;

    // The build is compared once: later, a different one means that the program's file is newer than this agent.
    private bool _isBuildChecked;

    /// <summary>True once the daemon has been needed.</summary>
    public bool IsWanted { get; private set; }

    /// <summary>True while the daemon is of this build. Another may not read appended changes.</summary>
    public bool IsOfThisBuild { get; private set; }

    /// <summary>True if the daemon that answered last still runs. It may hang, which only a call shows.</summary>
    /// <remarks>A zombie has no working directory.</remarks>
    public bool IsRunning => IsOfThisBuild && Directory.Exists($"/proc/{_process}/cwd");

    /// <summary>Returns when the daemon responds. Concurrent callers share one attempt.</summary>
    /// <exception cref="NetworkException">It does not start.</exception>
    public Task EnsureAsync()
    {
        lock (_lock)
        {
            IsWanted = true;
            return _ensuring.IsCompleted ? _ensuring = Task.Run(StartIfNeededAsync) : _ensuring;
        }
    }

    /// <exception cref="NetworkException">DNS does not work in the container.</exception>
    public async Task AwaitDnsAsync(string sandboxKey) => _ = await CallAsync(OverlayDriver.AwaitDns, new DriverRequest { SandboxKey = sandboxKey })
        ?? throw new NetworkException($"the network daemon does not respond; see {launcher.Log}");

    /// <summary>Stops the daemon, which hands DNS back to the engine.</summary>
    public async Task StopAsync()
    {
        await Task.WhenAny(_ensuring);
        if (await CallAsync(NetworkDaemon.Stop) is not null)
        {
            await UntilAsync(isUp: false);
        }
    }

    private async Task StartIfNeededAsync()
    {
        var status = await CallAsync(NetworkDaemon.Status);
        IsOfThisBuild = status?.GetValueOrDefault("Build") == NetworkDaemon.Build;
        if (status?.GetValueOrDefault("Router") is { } router && router != HostNames.Router)
        {
            throw new NetworkException($"{HostNames.DriverSocket} belongs to a node in another network namespace; give each node its own /run");
        }

        if (status is null || (!_isBuildChecked && status.GetValueOrDefault("Build") != NetworkDaemon.Build))
        {
            Kill();
            await UntilAsync(isUp: false, timeout: TimeSpan.FromSeconds(1));
            await launcher.StartAsync(CancellationToken.None);
            if (!await UntilAsync(isUp: true))
            {
                throw new NetworkException($"the network daemon did not start within {StartTimeout.TotalSeconds} s; see {launcher.Log}");
            }
        }

        _isBuildChecked = true;
    }

    private async Task<bool> UntilAsync(bool isUp, TimeSpan? timeout = null)
    {
        for (var begin = time.GetTimestamp(); time.GetElapsedTime(begin) < (timeout ?? StartTimeout); await Task.Delay(PollInterval, time))
        {
            if (await CallAsync(NetworkDaemon.Status) is not null == isUp)
            {
                return true;
            }
        }

        return false;
    }

    // The process that listened on the driver's socket during the last call, if any.
    private void Kill()
    {
        try
        {
            using var process = _process is > 1 and var id ? Process.GetProcessById(id) : null;
            process?.Kill();
        }
        catch (ArgumentException)
        {
            // It has exited.
        }
    }

    // Null without a response.
    private async Task<Dictionary<string, string>?> CallAsync(string method, DriverRequest? request = null)
    {
        using var timeout = new CancellationTokenSource(CallTimeout, time);
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        Dictionary<string, string> response;
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(HostNames.DriverSocket), timeout.Token);
            _process = PluginMessage.PeerProcessOf(socket);
            using var stream = new NetworkStream(socket);
            var body = request is null ? [] : JsonSerializer.SerializeToUtf8Bytes(request, DaemonJson.Default.DriverRequest);
            await new PluginMessage($"POST /{method} HTTP/1.1", body).WriteAsync(stream, timeout.Token);
            response = JsonSerializer.Deserialize((await PluginMessage.ReadAsync(stream, timeout.Token)).Body, DaemonJson.Default.DictionaryStringString)!;
        }
        catch (OperationCanceledException)
        {
            return null;
        }
        catch (Exception e) when (e is SocketException or IOException)
        {
            _process = 0;
            return null;
        }

        return response.TryGetValue("Err", out var error) ? throw new NetworkException(error) : response;
    }
}
