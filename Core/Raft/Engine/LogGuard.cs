using System.Buffers.Binary;
using SwarmOrleans.Store.Log;

namespace SwarmOrleans.Raft.Engine;

/// <summary>
/// A checksummed checkpoint of term and commit index. The engine's files have no checksum, so a lost or corrupt one would start a member that has forgotten its
/// vote or acknowledgements.
/// </summary>
internal sealed class LogGuard(string file)
{
    private const int Length = 4 + 8 + 8 + 4;
    private const uint Magic = 0x31475753;
    private (long Term, long Commit) _written;

    /// <summary>Up to where the log was committed when the note was written; 0 when there is none.</summary>
    /// <exception cref="LogCorruptException">The note is damaged.</exception>
    public long CommittedIndex => File.Exists(file) ? Read().Commit : 0;

    /// <summary>Compares the engine's term with the note.</summary>
    /// <exception cref="LogCorruptException">The term is older, or the note is damaged.</exception>
    public void VerifyTerm(long term, string directory)
    {
        if (File.Exists(file) && Read().Term is var known && term < known)
        {
            throw new LogCorruptException(
                EngineStateFile.PathIn(directory),
                EngineStateFile.TermOffset,
                $"the term is {term}, but this member has seen term {known}");
        }
    }

    /// <summary>
    /// Writes the note, with no later term than the engine has on disk: after a power cut, a note that is ahead would
    /// stop this member's start.
    /// </summary>
    public void SaveFlushed(long term, long commit, string directory)
    {
        var flushed = term == _written.Term ? term : EngineStateFile.ReadFlushedTerm(directory);
        Save(Math.Min(term, flushed), commit);
    }

    /// <summary>Writes the note if it has changed. Never concurrently with itself.</summary>
    public void Save(long term, long commit)
    {
        if (_written == (term, commit))
        {
            return;
        }

        var note = new byte[Length];
        BinaryPrimitives.WriteUInt32LittleEndian(note, Magic);
        BinaryPrimitives.WriteInt64LittleEndian(note.AsSpan(4), term);
        BinaryPrimitives.WriteInt64LittleEndian(note.AsSpan(12), commit);
        BinaryPrimitives.WriteUInt32LittleEndian(note.AsSpan(20), Checksum(note.AsSpan(0, 20)));
        var temporary = file + ".new";
        using (var stream = new FileStream(temporary, FileMode.Create, FileAccess.Write, FileShare.None, bufferSize: 0))
        {
            // Else a power failure could leave the name with nothing behind it.
            stream.Write(note);
            stream.Flush(flushToDisk: true);
        }

        File.Move(temporary, file, overwrite: true);
        _written = (term, commit);
    }

    private (long Term, long Commit) Read()
    {
        var note = File.ReadAllBytes(file);
        if (note.Length != Length || BinaryPrimitives.ReadUInt32LittleEndian(note) != Magic
            || BinaryPrimitives.ReadUInt32LittleEndian(note.AsSpan(20)) != Checksum(note.AsSpan(0, 20)))
        {
            throw new LogCorruptException(file, 0, "the saved term and commit index record fails its checksum");
        }

        return (BinaryPrimitives.ReadInt64LittleEndian(note.AsSpan(4)), BinaryPrimitives.ReadInt64LittleEndian(note.AsSpan(12)));
    }

    private static uint Checksum(ReadOnlySpan<byte> bytes)
    {
        var hash = 2166136261u;
        foreach (var b in bytes)
        {
            hash = (hash ^ b) * 16777619;
        }

        return hash;
    }
}
