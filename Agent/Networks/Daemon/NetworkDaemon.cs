using System.Net.Sockets;
using System.Text;
using System.Text.Json;

namespace SwarmOrleans.Agent.Networks;

/// <summary>
/// The process that serves the overlay network driver and DNS while the agent restarts. It keeps all state in files, so it can be killed at any time.
/// </summary>
public sealed class NetworkDaemon
{
    /// <summary>The command line of <c>swarmd</c> that runs it.</summary>
    public const string Command = "network-daemon", StateOption = "--state-dir", ExitOption = "--exit-with-state";

    internal const string Status = "Swarm.Status", Stop = "Swarm.Stop";

    private static readonly TimeSpan MaintenanceInterval = TimeSpan.FromSeconds(1), ReadTimeout = TimeSpan.FromSeconds(30);

    private readonly TimeProvider _time;
    private readonly Shell _shell = new();
    private readonly TaskCompletionSource _stopped = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly EndpointTable _endpoints = new(HostNames.EndpointsFile);
    private readonly DaemonConfigReader _config;
    private readonly OverlayDriver _driver;
    private string _lastError = "";

    private NetworkDaemon(NetworkFiles files, TimeProvider time)
    {
        _time = time;
        _config = new DaemonConfigReader(HostNames.ConfigFile, files.BootConfig, Log);
        _driver = new OverlayDriver(
            _config.Read,
            _endpoints,
            e => new Sandbox(e, question => FindAsync(e.SandboxKey, question), _shell, time),
            new EndpointLinks(_shell, Log));
    }

    /// <summary>Identifies the daemon's code. The agent replaces a daemon of another build.</summary>
    internal static string Build => typeof(NetworkDaemon).Module.ModuleVersionId.ToString();

    /// <summary>Runs until it is told to stop.</summary>
    /// <param name="stateDirectory">The node's state directory.</param>
    /// <param name="exitsWithState">Also exit once that directory is deleted and no container is attached.</param>
    /// <param name="time">Clock.</param>
    /// <returns>The exit status.</returns>
    public static async Task<int> RunAsync(string stateDirectory, bool exitsWithState, TimeProvider time)
    {
        try
        {
            using var held = HostNetwork.TryLock(HostNames.DaemonLock)
                ?? throw new NetworkException(Environment.IsPrivilegedProcess ? "it is already running" : "it needs root");
            var files = new NetworkFiles(stateDirectory);
            await new NetworkDaemon(files, time).ServeAsync(files, exitsWithState);
            return 0;
        }
        catch (Exception e) when (e is IOException or SocketException or UnauthorizedAccessException or JsonException)
        {
            await Console.Error.WriteLineAsync($"swarmd: cannot run the network daemon: {e.Message}");
            return 1;
        }
    }

    private async Task ServeAsync(NetworkFiles files, bool exitsWithState)
    {
        _ = LogFailureAsync(_driver.ResumeAsync);
        using var listener = Listen();
        var ended = Task.WhenAny(AcceptAsync(listener), _stopped.Task).Unwrap();
        NotifySystemd();
        while (!ended.IsCompleted && !(exitsWithState && _driver.IsIdle && !Directory.Exists(files.Directory)))
        {
            if (!File.Exists(HostNames.DriverSocket))
            {
                // The next daemon creates it again.
                throw new NetworkException($"{HostNames.DriverSocket} was deleted");
            }

            await LogFailureAsync(_driver.MaintainAsync);
            await ended.WaitAsync(MaintenanceInterval, _time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        if (ended.IsFaulted)
        {
            await ended;
        }

        if (_endpoints.All.Count == 0)
        {
            File.Delete(HostNames.EndpointsFile);
        }
    }

    private static Socket Listen()
    {
        Directory.CreateDirectory(HostNames.PluginDirectory, NetworkFiles.Private | UnixFileMode.UserExecute);
        File.Delete(HostNames.DriverSocket);
        var listener = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        listener.Bind(new UnixDomainSocketEndPoint(HostNames.DriverSocket));
        File.SetUnixFileMode(HostNames.DriverSocket, NetworkFiles.Private);
        listener.Listen();
        return listener;
    }

    private static void NotifySystemd()
    {
        if (Environment.GetEnvironmentVariable("NOTIFY_SOCKET") is [var first, .. var rest])
        {
            using var socket = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
            socket.SendTo("READY=1"u8, new UnixDomainSocketEndPoint((first == '@' ? '\0' : first) + rest));
        }
    }

    private async Task AcceptAsync(Socket listener)
    {
        while (true)
        {
            var client = await listener.AcceptAsync();
            _ = Task.Run(() => LogFailureAsync(() => RespondAsync(client)));
        }
    }

    private async Task RespondAsync(Socket client)
    {
        using var stream = new NetworkStream(client, ownsSocket: true);
        using var timeout = new CancellationTokenSource(ReadTimeout, _time);
        var message = await PluginMessage.ReadAsync(stream, timeout.Token);
        var method = message.StartLine.Split(' ') is [_, ['/', .. var path], _] ? path : "";
        var response = $$"""{"Build":"{{Build}}","Router":"{{HostNames.Router}}"}""";
        var error = await LogFailureAsync(async () =>
        {
            if (method == Stop)
            {
                await _driver.ReleaseAsync();
            }
            else if (method != Status)
            {
                var request = message.Body.Length == 0 ? null : JsonSerializer.Deserialize(message.Body, DaemonJson.Default.DriverRequest);
                response = await _driver.HandleAsync(method, request ?? new DriverRequest(), PluginMessage.PeerProcessOf(client));
            }
        });
        var body = Encoding.UTF8.GetBytes(error is null ? response : $$"""{"Err":"{{JsonEncodedText.Encode(error)}}"}""");
        await new PluginMessage("HTTP/1.1 200 OK", body).WriteAsync(stream, CancellationToken.None);
        if (method == Stop)
        {
            _stopped.TrySetResult();
        }
    }

    private Task<string[]?> FindAsync(string sandboxKey, DnsQuestion question)
    {
        var attached = _endpoints.All.FindAll(e => e.SandboxKey == sandboxKey);
        var networks = _config.Read().Networks.FindAll(n => attached.Exists(e => e.NetworkId == n.Id));
        return Task.FromResult(DnsLookup.Find(question, networks, attached.FirstOrDefault()?.Stack ?? ""));
    }

    private async Task<string?> LogFailureAsync(Func<Task> work)
    {
        try
        {
            await work();
            return null;
        }
#pragma warning disable CA1031 // A failure for one container must not stop DNS for the others.
        catch (Exception e)
#pragma warning restore CA1031
        {
            Log(e.Message);
            return e.Message;
        }
    }

    private void Log(string error)
    {
        if (Interlocked.Exchange(ref _lastError, error) == error)
        {
            return;
        }

        try
        {
            Console.Error.WriteLine($"{_time.GetUtcNow():u} {error}");
        }
        catch (IOException)
        {
            // The log's disk is full.
        }
    }
}
