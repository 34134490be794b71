namespace SwarmOrleans.Raft.Elections;

/// <summary>The term that a member stands in, and the end of its log.</summary>
internal readonly record struct Candidacy(long Term, long LastIndex, long LastTerm);
