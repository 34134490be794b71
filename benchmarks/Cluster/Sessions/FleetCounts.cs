namespace SwarmOrleans.Benchmarks.ClusterLoad.Sessions;

/// <summary>Totals of all agents of a fleet.</summary>
internal sealed class FleetCounts
{
    private long _attempts;
    private long _handshakes;
    private long _lostSessions;
    private long _assignmentBytes;

    /// <summary>Attempts to get a session.</summary>
    public long Attempts => Interlocked.Read(ref _attempts);

    /// <summary>The attempts that got through TLS.</summary>
    public long Handshakes => Interlocked.Read(ref _handshakes);

    public long LostSessions => Interlocked.Read(ref _lostSessions);

    public long AssignmentBytes => Interlocked.Read(ref _assignmentBytes);

    public void AddAttempt() => Interlocked.Increment(ref _attempts);

    public void AddHandshake() => Interlocked.Increment(ref _handshakes);

    public void AddLostSession() => Interlocked.Increment(ref _lostSessions);

    public void AddBytes(int bytes) => Interlocked.Add(ref _assignmentBytes, bytes);
}
