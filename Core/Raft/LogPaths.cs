namespace SwarmOrleans.Raft;

/// <summary>The files of a log's directory.</summary>
internal readonly record struct LogPaths(string Directory)
{
    /// <summary>Term and vote.</summary>
    public string Log => Path.Combine(Directory, "log");

    public string Journal => Path.Combine(Directory, "journal");

    public string Snapshots => Path.Combine(Directory, "snapshots");

    public string Members => Path.Combine(Directory, "members");

    public string Guard => Path.Combine(Directory, "guard");

    /// <summary>Written to find out whether the disk hangs, and never read.</summary>
    public string Probe => Path.Combine(Directory, "probe");
}
