using SwarmOrleans.Agent.Linux;

namespace SwarmOrleans.Agent.Docker;

/// <summary>What a connection to the engine's socket would do.</summary>
internal enum SocketState
{
    /// <summary>It reaches the engine, fails, or starts an engine that nobody has stopped.</summary>
    Open,

    /// <summary>The engine is starting or stopping. It would stay queued, and start the engine after a stop.</summary>
    Changing,

    /// <summary>An administrator has stopped the engine during this boot.</summary>
    Stopped,
}

/// <summary>What systemd says of <c>docker.service</c> and <c>docker.socket</c>. Pure.</summary>
internal sealed class DockerUnits
{
    /// <summary>The arguments of <c>systemctl</c> for the text that this class reads.</summary>
    public static readonly string[] Query =
    [
        "show", "--property=Id,ActiveState,InactiveEnterTimestampMonotonic,Job,Listen,MainPID,Restart",
        "docker.service", "docker.socket",
    ];

    private readonly ILookup<string, string> _service;
    private readonly ILookup<string, string> _socket;

    public DockerUnits(string shown)
    {
        var units = shown.Split("\n\n");
        _service = PropertiesOf(units[0]);
        _socket = PropertiesOf(units.ElementAtOrDefault(1) ?? "");
    }

    /// <summary>Of the engine; 0 while it has none.</summary>
    public int ProcessId => (int)(ProcFile.Number(Service("MainPID")) ?? 0);

    private bool IsSocketActive => _socket["ActiveState"].Contains("active");

    public static bool IsSamePath(string first, string second) => WithoutVar(first) == WithoutVar(second);

    /// <summary>Whether <c>docker.socket</c> is configured for this path.</summary>
    public bool Covers(string path) => _socket["Listen"].Any(listen => IsSamePath(listen, $"{path} (Stream)"));

    /// <param name="listeners">How many sockets listen at its path.</param>
    public SocketState StateWith(int listeners)
    {
        // An engine that was started by hand has replaced systemd's socket with its own.
        if (listeners > (IsSocketActive ? 1 : 0))
        {
            return SocketState.Open;
        }

        var state = Service("ActiveState");
        var isDown = state is "inactive" or "failed";
        if (state is "activating" or "deactivating" || (isDown && Service("Job") is not ("" or "0")))
        {
            return IsSocketActive ? SocketState.Changing : SocketState.Open;
        }

        // An engine that has not run since the boot may be meant to start on demand.
        var hasEnded = state == "inactive" && ProcFile.Number(Service("InactiveEnterTimestampMonotonic")) > 0;

        // After a crash, systemd restarts the engine, or gives up and closes the socket. So this was an unclean stop.
        var wasKilledByStop = state == "failed" && Service("Restart") != "no" && IsSocketActive;
        return hasEnded || wasKilledByStop ? SocketState.Stopped : SocketState.Open;
    }

    private static ILookup<string, string> PropertiesOf(string unit) => unit.Split('\n')
        .Select(line => line.Split('=', 2))
        .Where(pair => pair.Length == 2)
        .ToLookup(pair => pair[0], pair => pair[1]);

    // /var/run is a link to /run.
    private static string WithoutVar(string path) =>
        path.StartsWith("/var/run/", StringComparison.Ordinal) ? path["/var".Length..] : path;

    private string Service(string property) => _service[property].FirstOrDefault() ?? "";
}
