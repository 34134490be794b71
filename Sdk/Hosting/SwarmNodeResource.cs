namespace Aspire.Hosting.ApplicationModel;

/// <summary>One node of a swarm: a <c>swarmd</c> process and its status.</summary>
public sealed class SwarmNodeResource : ExecutableResource
{
    internal SwarmNodeResource(string name, SwarmResource swarm, string hostname, int port, int? consolePort, string program)
        : base(name, program, "/")
    {
        Swarm = swarm;
        Hostname = hostname;
        IsManager = consolePort is not null;
        Address = $"127.0.0.1:{port}";
        ConsoleAddress = consolePort is null ? "" : $"127.0.0.1:{consolePort}";
    }

    /// <summary>The swarm that it belongs to.</summary>
    public SwarmResource Swarm { get; }

    /// <summary>Its name in the swarm.</summary>
    public string Hostname { get; }

    /// <summary>It begins as a manager; else as a worker. Its role can change later.</summary>
    public bool IsManager { get; }

    /// <summary>Where the other nodes reach it.</summary>
    public string Address { get; }

    /// <summary>Where its web console is while it is a manager; empty for one that begins as a worker.</summary>
    public string ConsoleAddress { get; }

    internal string StateDirectory => Path.Combine(Swarm.StateDirectory, Hostname);

    /// <summary>The socket of its control API, which only managers have.</summary>
    internal string Socket => Path.Combine(Swarm.SocketDirectory, $"{Hostname}.sock");

    /// <summary>It is a member already, of the cluster that it has its certificate from.</summary>
    internal bool HasJoined => File.Exists(Path.Combine(StateDirectory, "certificates", "swarm-node.crt"));

    /// <summary>Finds its process: the one with its directory after <c>-d</c>, unlike its ingress proxy and network daemon.</summary>
    /// <exception cref="InvalidOperationException">It does not run.</exception>
    internal int FindProcess()
    {
        foreach (var process in Directory.EnumerateDirectories("/proc"))
        {
            try
            {
                if (int.TryParse(Path.GetFileName(process), out var id) && File.ReadAllText($"{process}/cmdline").Contains($"\0-d\0{StateDirectory}\0", StringComparison.Ordinal))
                {
                    return id;
                }
            }
            catch (IOException)
            {
                // It has just ended.
            }
        }

        throw new InvalidOperationException($"{Hostname} is not running");
    }
}
