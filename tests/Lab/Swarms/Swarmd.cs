using System.Net.Sockets;
using Grpc.Net.Client;
using SwarmOrleans.Contracts;
using SwarmOrleans.Lab.Hosts;

namespace SwarmOrleans.Lab.Swarms;

/// <summary>A host's swarmd, with the package's sockets and state directory, and like it without addresses.</summary>
public sealed class Swarmd
{
    public const string StateDirectory = "/var/lib/swarmd";
    public const string ControlSocket = "/run/swarmd.sock";
    public const string DockerApi = "unix:///run/swarm-docker.sock";

    private readonly Host _host;

    internal Swarmd(Host host)
    {
        _host = host;
        Process = new HostProcess(host, "swarmd");
        Program = host.Lab.Options.Swarmd;
        Flags = [.. host.Lab.Options.SwarmdFlags];
        Channel = GrpcChannel.ForAddress("http://localhost", new GrpcChannelOptions
        {
            DisposeHttpClient = true,
            MaxReceiveMessageSize = null,
            InitialReconnectBackoff = TimeSpan.FromMilliseconds(50),
            MaxReconnectBackoff = TimeSpan.FromMilliseconds(200),
            HttpHandler = new SocketsHttpHandler { UseProxy = false, ConnectCallback = ConnectAsync },
        });
    }

    /// <summary>Stops, kills or freezes swarmd. Nothing restarts it.</summary>
    public HostProcess Process { get; }

    /// <summary>The build for the next start.</summary>
    public string Program { get; set; }

    /// <summary>False makes tasks processes, and leaves the host's engine to the test.</summary>
    public bool UsesEngine { get; set; } = true;

    /// <summary>More flags for the next start.</summary>
    public List<string> Flags { get; }

    /// <summary>The address for joins.</summary>
    public string Address => _host.Uplink == Uplink.IPv6Only ? $"[{_host.Address}]:4242" : $"{_host.Address}:4242";

    /// <summary>A channel to the control socket. It reconnects after restarts and reboots.</summary>
    public GrpcChannel Channel { get; }

    public Control.ControlClient Control => new(Channel);

    /// <summary>Starts swarmd, and does not wait for its node.</summary>
    /// <param name="flags">Flags for this start only.</param>
    public Task StartAsync(params IEnumerable<string> flags)
    {
        string[] executor = UsesEngine && _host.Engine.Process.WasStarted
            ? ["--executor", "docker", "--docker-socket", "unix:///var/run/docker.sock"]
            : ["--executor", "process"];
        if (Flags.Concat(flags).Contains("--expect-docker"))
        {
            executor = [];
        }

        // The client has no default route to derive an address from.
        string[] address = _host == _host.Lab.Client ? ["--advertise-remote-api", Address] : [];
        return Process.StartAsync(
        [
            Program, "--state-dir", StateDirectory, "--listen-control-api", ControlSocket,
            "--listen-docker-api", DockerApi, .. address, .. executor, .. Flags, .. flags,
        ]);
    }

    /// <summary>Stops swarmd with SIGTERM, and starts it again.</summary>
    public async Task RestartAsync()
    {
        await Process.StopAsync();
        await StartAsync();
    }

    /// <summary>Kills swarmd and deletes its state directory. Containers and volumes stay.</summary>
    public async Task DeleteStateAsync()
    {
        await Process.KillAsync();
        CopyHelperLogs();
        await _host.RunAsync("rm", "-rf", StateDirectory);
    }

    /// <summary>Replaces the state directory with another host's, as a snapshot of that machine has it.</summary>
    public async Task CopyStateAsync(Host original)
    {
        var archive = Path.Combine(_host.Directory, "state.tar");
        await original.Swarmd.Process.FreezeAsync();
        var packed = await original.TryAsync(
            "tar", "--create", "--sparse", "--file", archive, "-C", StateDirectory, ".");
        await original.Swarmd.Process.ThawAsync();

        // Status 1 says that a file has changed meanwhile, such as the proxy's log.
        if (packed.ExitCode > 1)
        {
            throw new LabException($"cannot copy the state of {original}: {packed.StandardError}");
        }

        await _host.RunAsync("rm", "-rf", StateDirectory);
        await _host.RunAsync("mkdir", StateDirectory);
        await _host.RunAsync("tar", "--extract", "--file", archive, "-C", StateDirectory);
        File.Delete(archive);
    }

    /// <summary>The step of a boot that comes before the engine's start.</summary>
    public async Task RestoreNetworksAsync() => await _host.RunAsync(
        "sh", "-c", """ "$0" restore-networks --state-dir "$1" >> "$2" 2>&1 """,
        Program, StateDirectory, Process.LogFile);

    /// <summary>Copies the logs that the network daemon and the proxy keep in the state directory.</summary>
    internal void CopyHelperLogs()
    {
        try
        {
            var options = new EnumerationOptions { RecurseSubdirectories = true, MaxRecursionDepth = 2 };
            foreach (var log in Directory.EnumerateFiles(_host.PathOf(StateDirectory), "*.log", options))
            {
                var copy = Path.Combine(_host.Lab.LogDirectory, $"{_host.Name}-{Path.GetFileName(log)}");
                File.Copy(log, copy, overwrite: true);
            }
        }
        catch (IOException)
        {
            // There is no state directory, or its disk has failed.
        }
    }

    private async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken token)
    {
        if (!_host.IsOn)
        {
            // gRPC reports this as UNAVAILABLE.
            throw new IOException($"{_host} is off");
        }

        var endPoint = new UnixDomainSocketEndPoint(_host.PathOf(ControlSocket));
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(endPoint, token);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
