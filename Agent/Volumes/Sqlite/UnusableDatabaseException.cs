namespace SwarmOrleans.Agent.Volumes;

/// <summary>SQLite cannot open a database, because it is locked or damaged.</summary>
internal sealed class UnusableDatabaseException(string message, Exception inner) : IOException(message, inner);
