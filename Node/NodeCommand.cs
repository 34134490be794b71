using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Agent;
using SwarmOrleans.Contracts;
using SwarmOrleans.Daemon.Consoles;
using SwarmOrleans.Daemon.DockerApi;
using SwarmOrleans.EngineApi.Sockets;

namespace SwarmOrleans.Daemon;

/// <summary>The daemon's command line: SwarmKit's flags and ours.</summary>
internal static class NodeCommand
{
    public static RootCommand Create(Func<Func<NodeOptions>, LogLevel, CancellationToken, Task<int>> run)
    {
        var stateDirectory = new Option<string>("--state-dir", "-d") { Description = "directory of the node's state", DefaultValueFactory = _ => "/var/lib/swarmd" };
        var hostname = new Option<string>("--hostname") { Description = "host name of the node", DefaultValueFactory = _ => Environment.MachineName };
        var listenRemote = new Option<string>("--listen-remote-api") { Description = "where other nodes reach this one", DefaultValueFactory = _ => "0.0.0.0:4242" };
        var advertise = new Option<string>("--advertise-remote-api") { Description = "address that other nodes connect to, if it is another one", DefaultValueFactory = _ => "" };
        var listenControl = new Option<string>("--listen-control-api") { Description = "control socket; by default swarmd.sock in the state directory", DefaultValueFactory = _ => "" };
        var joinAddress = new Option<string>("--join-addr") { Description = "any manager of the cluster to join", DefaultValueFactory = _ => "" };
        var joinToken = new Option<string>("--join-token") { Description = "join token of the cluster; it decides whether the node is a worker or a manager", DefaultValueFactory = _ => "" };
        var force = new Option<bool>("--force-new-cluster") { Description = "make a cluster of this manager alone, after the others are lost" };
        var autolock = new Option<bool>("--autolock") { Description = "in a new cluster: lock managers when they stop, so that each start needs the unlock key" };
        var unlockKey = new Option<string>("--unlock-key") { Description = "opens this manager if it is locked: SWMKEY-1-...", DefaultValueFactory = _ => "" };
        var election = ElectionTimeout();
        var executor = new Option<ExecutorKind>("--executor") { Description = "how tasks run: auto, docker or process" };
        var engine = new Option<Uri>("--engine-addr")
        {
            Description = "address of the Docker engine",
            DefaultValueFactory = _ => new Uri("unix:///var/run/docker.sock"),
            CustomParser = given => Uri.TryCreate(given.Tokens[0].Value, UriKind.Absolute, out var uri)
                ? uri
                : Refused<Uri>(given, "--engine-addr: must be an address like unix:///var/run/docker.sock or tcp://HOST:PORT"),
        };
        var dataPath = DataPathAddress();
        var dataPort = DataPathPort();
        var stopTasks = new Option<bool>("--stop-tasks-on-exit") { Description = "stop tasks when the daemon stops; by default they keep running, and the next start takes them over" };
        var dockerApi = new Option<string[]>("--listen-docker-api")
        {
            Description = "where the docker CLI and other clients of Docker find the swarm: unix:///var/run/swarm-docker.sock, or tcp://0.0.0.0:2376 for those "
                + "with a login (swarmctl login create); may be given several times. Who may open it has root's rights on every node",
        };
        var localApi = new Option<string?>("--local-docker-api") { Description = "also serve the Docker API, including the local engine, on this unix socket with mode 0600; --listen-docker-api on the same path takes precedence" };
        var dockerName = new Option<string[]>("--docker-api-name") { Description = "name by which clients with a login reach this machine, beside its host name and addresses; may be given several times" };
        var dockerGroup = new Option<string?>("--docker-api-group") { Description = "group that may open the sockets for Docker's clients; by default docker, if there is one" };
        var metrics = new Option<string>("--listen-metrics") { Description = "HOST:PORT at which Prometheus reads metrics; none by default", DefaultValueFactory = _ => "" };
        var dockerSocket = new Option<string?>("--docker-socket") { Description = "socket of this machine's Docker engine, unix:///var/run/docker.sock: clients of the Docker API reach its containers, images and volumes through swarmd too, on unix sockets only" };
        var plainRegistry = new Option<string[]>("--insecure-registry") { Description = "registry HOST:PORT that may be asked for images without TLS, when a client of Docker names one of its images; may be given several times" };
        var standby = new Option<bool>("--standby") { Description = "belong to no cluster until docker swarm init or docker swarm join says so; docker swarm leave brings the node back there" };
        var web = new Option<string>("--listen-web") { Description = "where managers serve their web console, as 127.0.0.1:4280; by default they serve none", DefaultValueFactory = _ => "" };
        var webCertificate = new Option<string>("--web-cert") { Description = "certificate of the web console as PEM; needed beyond loopback", DefaultValueFactory = _ => "" };
        var webKey = new Option<string>("--web-key") { Description = "its key as PEM, if that is in another file", DefaultValueFactory = _ => "" };
        var level = new Option<LogLevel>("--log-level", "-l") { Description = "lowest level to log", DefaultValueFactory = _ => LogLevel.Information };
        var root = new RootCommand("The SwarmOrleans daemon: an agent, and a manager while its role says so.")
        {
            stateDirectory, hostname, listenRemote, advertise, listenControl, joinAddress, joinToken, force, election, autolock, unlockKey, executor, engine,
            dataPath, dataPort, stopTasks, dockerApi, localApi, dockerName, dockerGroup, dockerSocket, plainRegistry, standby, metrics, web, webCertificate, webKey, level,
        };
        root.Validators.Add(given =>
        {
            if (given.GetValue(standby) && ((given.GetValue(dockerApi) is not { Length: > 0 } && given.GetValue(localApi) is null) || given.GetValue(joinAddress) is { Length: > 0 }))
            {
                given.AddError("--standby: needs --listen-docker-api, through which the node is told what to join, and no --join-addr");
            }
        });
        root.Add(RaftTool.RaftToolCommand.Create(Console.Out));
        root.Add(LeaveCommand.Create(Console.Out, stateDirectory, executor, engine));
        root.Add(RestoreNetworksCommand.Create(stateDirectory));
        root.SetAction((result, cancellationToken) => run(() => Options(result), result.GetValue(level), cancellationToken));
        return root;

        NodeOptions Options(ParseResult result)
        {
            var listen = Addresses.Parse("--listen-remote-api", result.GetValue(listenRemote)!);
            var given = result.GetValue(advertise)!;
            var state = result.GetValue(stateDirectory)!;
            var socket = result.GetValue(listenControl)!;
            return new NodeOptions
            {
                StateDirectory = state,
                Hostname = result.GetValue(hostname)!,
                ListenRemoteApi = listen,
                AdvertiseRemoteApi = given.Length > 0 ? Addresses.Parse("--advertise-remote-api", given) : Addresses.Advertised(listen),
                HasListenFlag = result.GetResult(listenRemote) is { Implicit: false },
                HasAdvertiseFlag = given.Length > 0,
                ControlSocket = Addresses.Socket("--listen-control-api", socket.Length > 0 ? socket : Path.Combine(state, "swarmd.sock")),
                JoinAddresses = result.GetValue(joinAddress) is { Length: > 0 } manager ? [manager] : [],
                JoinToken = result.GetValue(joinToken)!,
                ForceNewCluster = result.GetValue(force),
                Autolock = result.GetValue(autolock),
                UnlockKey = result.GetValue(unlockKey) is { Length: > 0 } key ? UnlockKey.Parse(key) : null,
                ElectionTimeoutMs = result.GetValue(election),
                Executor = result.GetValue(executor),
                Engine = result.GetValue(engine)!,
                DataPathAddress = result.GetValue(dataPath)!,
                DataPathPort = result.GetValue(dataPort),
                StopTasksOnExit = result.GetValue(stopTasks),
                ListenMetrics = result.GetValue(metrics) is { Length: > 0 } served ? Addresses.Parse("--listen-metrics", served) : null,
                Standby = result.GetValue(standby),
                DockerApi = DockerApi(result.GetValue(dockerApi) ?? [], result.GetValue(dockerName) ?? [], result.GetValue(dockerGroup), result.GetValue(dockerSocket), result.GetValue(plainRegistry) ?? []) with
                {
                    LocalSocket = result.GetValue(localApi) is { } local ? DockerSocket("--local-docker-api", local) : null,
                },
                WebConsole = ConsoleOptions.Parse(result.GetValue(web)!, result.GetValue(webCertificate)!, result.GetValue(webKey)!),
            };
        }
    }

    /// <summary>Runs a command line. A usage error is one line and exit status 1.</summary>
    public static async Task<int> InvokeAsync(this RootCommand root, string[] args, InvocationConfiguration configuration)
    {
        var parsed = root.Parse(args);
        if (Cli.UsageErrors.Describe("swarmd", parsed) is { } error)
        {
            await configuration.Error.WriteLineAsync($"swarmd: {error}");
            return 1;
        }

        return await parsed.InvokeAsync(configuration);
    }

    private static DockerApiOptions DockerApi(string[] given, string[] names, string? group, string? engine, string[] plainRegistries)
    {
        const string Tcp = "tcp://";
        var addresses = given.ToLookup(text => text.StartsWith(Tcp, StringComparison.OrdinalIgnoreCase));
        var sockets = addresses[false].Select(DockerSocket).ToList();
        var engineSocket = engine is null ? null : DockerSocket("--docker-socket", engine).Path;
        if (sockets.Any(s => Path.GetFullPath(s.Path) == engineSocket))
        {
            throw new FormatException($"--docker-socket: \"{engine}\" is a socket of this swarmd; give the Docker engine's");
        }

        return new DockerApiOptions(
            sockets,
            [.. addresses[true].Select(text => Addresses.Parse("--listen-docker-api", text[Tcp.Length..]))],
            names,
            group,
            engineSocket,
            plainRegistries);
    }

    private static ApiSocket DockerSocket(string text) => DockerSocket("--listen-docker-api", text);

    private static ApiSocket DockerSocket(string flag, string text)
    {
        try
        {
            var socket = ApiSocket.Parse(text);
            Addresses.Socket(flag, socket.Path);
            return socket;
        }
        catch (FormatException e) when (!e.Message.StartsWith("--", StringComparison.Ordinal))
        {
            throw new FormatException($"{flag}: {e.Message}", e);
        }
    }

    private static T? Refused<T>(ArgumentResult given, string message)
    {
        given.AddError(message);
        return default;
    }

    private static Option<string> DataPathAddress()
    {
        var option = new Option<string>("--data-path-addr")
        {
            Description = "IPv4 address at which other nodes reach this one's containers, if it is another one",
            DefaultValueFactory = _ => "",
        };
        option.Validators.Add(given =>
        {
            if (given.GetValueOrDefault<string>() is { Length: > 0 } text && (Subnet.TryParseAddress(text) is null || text.Contains('/', StringComparison.Ordinal)))
            {
                given.AddError("--data-path-addr: must be an IPv4 address of this machine, like 10.0.0.5");
            }
        });
        return option;
    }

    private static Option<uint> DataPathPort()
    {
        var option = new Option<uint>("--data-path-port")
        {
            Description = "UDP port for packets between the containers of different nodes",
            DefaultValueFactory = _ => Agent.Networks.NetworkCarrier.DefaultPort,
        };
        option.Validators.Add(given =>
        {
            if (given.Tokens is [var token] && uint.TryParse(token.Value, CultureInfo.InvariantCulture, out var number) && number is < 1024 or > 49151)
            {
                given.AddError("--data-path-port: must be from 1024 to 49151");
            }
        });
        return option;
    }

    private static Option<int> ElectionTimeout()
    {
        var option = new Option<int>("--election-timeout")
        {
            Description = "milliseconds without a leader after which a manager stands for election; longer on busy machines and slow networks, the same on all managers",
            DefaultValueFactory = _ => 300,
        };
        option.Validators.Add(given =>
        {
            if (given.Tokens is [var token] && int.TryParse(token.Value, CultureInfo.InvariantCulture, out var number) && number is < 100 or > 60_000)
            {
                given.AddError("--election-timeout: must be from 100 to 60000 milliseconds");
            }
        });
        return option;
    }
}
