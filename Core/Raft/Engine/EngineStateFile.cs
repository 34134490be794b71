using System.Buffers.Binary;

namespace SwarmOrleans.Raft.Engine;

/// <summary>The file in which the engine keeps its vote and its term.</summary>
internal static class EngineStateFile
{
    public const int TermOffset = 29;

    public static string PathIn(string directory) => Path.Combine(directory, "state");

    /// <summary>
    /// Returns a term that survives a power cut. The engine reports a new term before it has written it.
    /// </summary>
    public static long ReadFlushedTerm(string directory)
    {
        using var file = File.OpenHandle(PathIn(directory), share: FileShare.ReadWrite);
        Span<byte> term = stackalloc byte[sizeof(long)];
        if (RandomAccess.Read(file, term, TermOffset) < term.Length)
        {
            throw new IOException($"{PathIn(directory)} is truncated");
        }

        RandomAccess.FlushToDisk(file);
        return BinaryPrimitives.ReadInt64LittleEndian(term);
    }
}
