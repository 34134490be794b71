namespace SwarmOrleans.Agent.Backups;

/// <summary>A directory of WAL segments.</summary>
internal interface ISegments
{
    /// <summary>Those of the files that are named like whole segments.</summary>
    List<string> Names();

    /// <summary>Reads a whole or a partial segment. Bytes that it lacks are zeros.</summary>
    void Read(string name, long offset, Span<byte> buffer);

    void Write(string name, long offset, ReadOnlySpan<byte> data);

    /// <summary>Makes all writes durable.</summary>
    void Flush();

    void Delete(string name);
}
