namespace SwarmOrleans.Silo.Group;

/// <summary>The group of managers has a leader and goes on without this one, whose log is worth nothing any more: it may join anew without it.</summary>
/// <param name="leader">host:port of the leader that says so.</param>
public sealed class OutsideGroupException(string leader)
    : Exception($"this manager is not in the Raft group led by {leader}: it was demoted or replaced, or its address changed");
