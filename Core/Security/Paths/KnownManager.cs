using SwarmOrleans.Contracts;

namespace SwarmOrleans.Security;

/// <summary>What a node knows of one manager's addresses. Each is host:port.</summary>
/// <param name="NodeId">The manager.</param>
/// <param name="Address">Its advertised address, which names it in Raft and in lists of managers.</param>
/// <param name="Path">Where this node dials it.</param>
/// <remarks>The generated JSON reader keeps the default of a missing property only if that has a setter.</remarks>
internal sealed record KnownManager(string NodeId, string Address, string Path)
{
    private const int MaxWorked = 16;

    public bool IsConfigured { get; init; }

    public string[] Local { get; set; } = [];

    public string[] ReachedAt { get; set; } = [];

    /// <summary>The paths that this node has used, newest first.</summary>
    public string[] Worked { get; set; } = [];

    /// <summary>A probe of <see cref="Path"/> has succeeded since the manager's address last changed.</summary>
    public bool IsProven { get; init; }

    public KnownManager ProvenAt(string path) => this with { Path = path, IsProven = true, Worked = WorkedAnd(path) };

    public KnownManager ListedAs(Peer peer)
    {
        var listed = this with
        {
            Address = peer.Addr,
            IsConfigured = peer.IsAddrConfigured,
            Local = [.. peer.LocalAddrs],
            ReachedAt = [.. peer.ReachedAt],
        };
        if (peer.Addr == Address)
        {
            return listed;
        }

        return listed with { Path = Path == Address ? peer.Addr : Path, IsProven = false, Worked = WorkedAnd(Path) };
    }

    private string[] WorkedAnd(string path) => [.. Worked.Prepend(path).Distinct().Take(MaxWorked)];
}
