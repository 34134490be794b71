using System.Globalization;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Proxy;

/// <summary><c>swarmd ingress-proxy</c>: serves what its agent last sent, whether or not the agent is running.</summary>
public sealed class ProxyDaemon
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1), HandoverTimeout = TimeSpan.FromSeconds(1), BindInterval = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan SettingsTimeout = TimeSpan.FromMinutes(1);

    // A predecessor that cannot hand over its ports closes them two check intervals after it loses its PID file.
    private static readonly TimeSpan PredecessorTimeout = TimeSpan.FromSeconds(5);

    private readonly TaskCompletionSource _stop = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ProxyState _state;
    private readonly uint[] _ids;
    private readonly TimeProvider _time;
    private readonly string _directory;
    private readonly ReplacedLibraries _libraries;
    private AccessLogWriter? _accessLog;
    private SafeFileHandle? _pidFile;
    private RunningServer? _server;
    private ProxySettings? _bound;
    private string _problem = "";

    private ProxyDaemon(string stateDirectory, uint[] ids, TimeProvider time)
    {
        _directory = stateDirectory;
        _ids = ids;
        _time = time;
        _state = new ProxyState(time);
        _libraries = new ReplacedLibraries(() => File.ReadLines("/proc/self/maps"), time);
    }

    /// <summary>Runs until the agent stops it, its PID file is deleted, or it gets SIGTERM.</summary>
    /// <param name="stateDirectory">The node's.</param>
    /// <param name="ids">The user and group to switch to once the ports are open; empty to stay the same user.</param>
    /// <param name="time">Clock.</param>
    public static async Task<int> RunAsync(string stateDirectory, string[] ids, TimeProvider time)
    {
        try
        {
            if (ids is not ([] or [_, _]))
            {
                throw new FormatException("expected UID and GID");
            }

            var numbers = Array.ConvertAll(ids, id => uint.Parse(id, CultureInfo.InvariantCulture));
            var daemon = new ProxyDaemon(stateDirectory, numbers, time);
            await daemon.RunAsync();
            return 0;
        }
        catch (Exception e) when (e is IOException or SocketException or UnauthorizedAccessException or FormatException or OverflowException)
        {
            await Console.Error.WriteLineAsync($"swarmd {ProxyProtocol.Command}: {e.Message}");
            return 1;
        }
    }

    // Replacing the file also ends a predecessor that no agent has stopped.
    private static SafeFileHandle CreatePidFile(string path)
    {
        var draft = $"{path}.new";
        File.Delete(draft);
        var file = File.OpenHandle(draft, FileMode.CreateNew, FileAccess.Write, FileShare.ReadWrite);
        RandomAccess.Write(file, Encoding.ASCII.GetBytes($"{Environment.ProcessId}\n"), 0);
        File.Move(draft, path, overwrite: true);
        return file;
    }

    // Without root, the state directory cannot be searched.
    private static bool IsDeleted(SafeFileHandle file) => new FileInfo($"/proc/self/fd/{file.DangerousGetHandle()}").LinkTarget?.EndsWith(" (deleted)", StringComparison.Ordinal) == true;

    // Never disposed: that would delete the file, which may be a successor's by then.
    private static Socket Listen(string path)
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        File.Delete(path);
        socket.Bind(new UnixDomainSocketEndPoint(path));
        File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        socket.Listen();
        return socket;
    }

    private async Task RunAsync()
    {
        Privileges.Preload();
        using var accessLog = AccessLogWriter.TryOpen(_directory, _time);
        _accessLog = accessLog;
        _state.AccessLog = accessLog;
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, _ => _server?.Hurry());
        var tests = new PageTestServer(new PageTester(_state, _time));
        var testing = tests.ServeAsync(Listen(ProxyProtocol.TestSocketIn(_directory)));
        var serving = ServeAgentsAsync(Listen(ProxyProtocol.SocketIn(_directory)));
        await WaitForStopAsync().UnlessAsync(Task.WhenAny(serving, testing).Unwrap());
        await (_server?.StopAsync() ?? Task.CompletedTask);
    }

    // One more interval after the deletion leaves a successor time to get ready.
    private async Task WaitForStopAsync()
    {
        var start = _time.GetTimestamp();
        var isUnwanted = false;
        while (!await _stop.Task.WithinAsync(CheckInterval, _time, CancellationToken.None) && !isUnwanted)
        {
            isUnwanted = _pidFile is { } file ? IsDeleted(file) : _time.GetElapsedTime(start) > SettingsTimeout;
        }
    }

    private async Task ServeAgentsAsync(Socket control)
    {
        while (true)
        {
            try
            {
                await using var agent = new NetworkStream(await control.AcceptAsync(), ownsSocket: true);
                while (true)
                {
                    // Leaves the thread that polls the clients' sockets.
                    var request = await ProxyProtocol.ReadAsync<ProxyRequest>(agent, CancellationToken.None);
                    await ProxyProtocol.WriteAsync(agent, await Task.Run(() => HandleAsync(request)), CancellationToken.None);
                }
            }
            catch (IOException)
            {
                // The agent has exited.
            }
        }
    }

    private async Task<ProxyStatus> HandleAsync(ProxyRequest request)
    {
        _state.Apply(request);
        _accessLog?.Apply(_state.Settings);
        if (request.Stop)
        {
            _stop.TrySetResult();
        }
        else if (_server is null && _state.Settings is { } settings)
        {
            await TryServeAsync(settings);
        }

        // The agent replaces a process that listens on other ports than it should.
        var served = _bound is null || _state.Settings is null ? null
            : new ProxySettings(_state.Settings) { HttpPort = _bound.HttpPort, HttpsPort = _bound.HttpsPort, ListenAddress = _bound.ListenAddress };
        return new ProxyStatus
        {
            Build = ProxyProtocol.Build,
            Problem = _problem,
            Settings = served,
            Requests = { _state.Routes.TakeCounts() },
            RecentRequests = { _state.Routes.RecentRequestsOf(request.ReportedServiceId) },
            DrainingTaskIds = { _state.Routes.DrainingTasks() },
            HandsOverPorts = _server is not null,
            HasRouteProtection = true,
            ReplacedLibraries = { _libraries.Check(), DeletedLog() },
        };
    }

    // Only a successor, which starts as root, can create the file again.
    private string[] DeletedLog() =>
        _accessLog is { } log && IsDeleted(log.Handle) ? [AccessLogRing.PathIn(_directory)] : [];

    private async Task TryServeAsync(ProxySettings settings)
    {
        var handoverPath = ProxyProtocol.HandoverSocketIn(_directory);
        var listeners = await PortHandover.TakeAsync(handoverPath, settings, _time);
        var server = listeners is null ? null : new RunningServer(_state, listeners, _time);
        var pidPath = ProxyProtocol.PidFileIn(_directory);
        var timeout = File.Exists(pidPath) && !File.Exists(handoverPath) ? PredecessorTimeout : HandoverTimeout;

        // Until here, a failure leaves the predecessor serving.
        _pidFile ??= CreatePidFile(pidPath);
        if (server is null && await TryListenAsync(settings, timeout) is { } opened)
        {
            server = new RunningServer(_state, opened, _time);
        }

        if (server is null)
        {
            return;
        }

        _ = server.Handover.OfferAsync(Listen(handoverPath));
        if (_ids is [var user, var group])
        {
            Privileges.Drop(user, group);
        }

        server.Application.Lifetime.ApplicationStopping.Register(() => _stop.TrySetResult());
        await server.Application.StartAsync();
        _server = server;
        _bound = settings;
        _problem = "";
    }

    // The first attempt waits for a predecessor to close the ports, and ends one that cannot be told to.
    private async Task<Listeners?> TryListenAsync(ProxySettings settings, TimeSpan timeout)
    {
        var isFirstAttempt = _problem.Length == 0;
        var listeners = await TryOpenAsync(settings, timeout);
        if (listeners is null && isFirstAttempt && OrphanedProxies.Kill(_directory))
        {
            _problem = "";
            return await TryOpenAsync(settings, PredecessorTimeout);
        }

        return listeners;
    }

    private async Task<Listeners?> TryOpenAsync(ProxySettings settings, TimeSpan timeout)
    {
        for (var start = _time.GetTimestamp(); ; await Task.Delay(BindInterval, _time))
        {
            try
            {
                return Listeners.Open(settings);
            }
            catch (IOException e)
            {
                if (_problem.Length > 0 || _time.GetElapsedTime(start) > timeout)
                {
                    _problem = e.Message;
                    return null;
                }
            }
        }
    }
}
