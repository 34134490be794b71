namespace SwarmOrleans.Agent.Networks;

/// <summary>The files of overlay networking in a node's state directory.</summary>
internal sealed class NetworkFiles(string stateDirectory)
{
    public const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    public string StateDirectory { get; } = Path.GetFullPath(stateDirectory);

    public string Directory => Path.Combine(StateDirectory, "worker");

    /// <summary>The last network state received from the managers.</summary>
    public string Snapshot => Path.Combine(Directory, "network-state");

    /// <summary>The <see cref="DaemonConfig"/> for the time between a reboot and the agent's start.</summary>
    public string BootConfig => Path.Combine(Directory, "network-daemon.json");

    public string DaemonLog => Path.Combine(Directory, "network-daemon.log");

    /// <summary>The node's private WireGuard key.</summary>
    public string Key => Path.Combine(Directory, "network-key");

    /// <summary>The private key of the node's path probes.</summary>
    public string PathKey => Path.Combine(Directory, "path-key");

    /// <summary>See <see cref="Networks.InheritedPorts"/>.</summary>
    public string InheritedPorts => Path.Combine(Directory, "inherited-ports");

    /// <summary>Replaces a file atomically, without waiting for the disk.</summary>
    public static void Replace(string path, ReadOnlySpan<byte> content)
    {
        var temporary = path + ".new";
        using (var stream = new FileStream(temporary, new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write, UnixCreateMode = Private }))
        {
            stream.Write(content);
        }

        File.Move(temporary, path, overwrite: true);
    }
}
