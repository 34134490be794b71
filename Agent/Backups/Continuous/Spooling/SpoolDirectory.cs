using Google.Protobuf;
using SwarmOrleans.Agent.Linux;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Backups;

/// <summary>A spool in its volume.</summary>
internal sealed class SpoolDirectory(string path) : ISpoolFiles, IDisposable
{
    private const string IncomingName = "incoming";
    private const string KeptName = "wal";
    private const UnixFileMode Private = (UnixFileMode)0b111_000_000;

    /// <summary>For the receiver's user. The engine's directory keeps the host's users out.</summary>
    public const UnixFileMode Shared = (UnixFileMode)0b111_111_111;

    private readonly SegmentDirectory _kept = new(Path.Combine(path, KeptName));
    private readonly SegmentDirectory _incoming = new(Path.Combine(path, IncomingName));

    public string KeptPath => Path.Combine(path, KeptName);

    public string IncomingPath => Path.Combine(path, IncomingName);

    public long Bytes => Directory.Exists(KeptPath) ? new DirectoryInfo(KeptPath).GetFiles().Sum(f => f.Length) : 0;

    public bool Exists => File.Exists(JournalPath);

    public ISegments Kept => _kept;

    public ISegments Incoming => _incoming;

    public SpoolJournal? Journal
    {
        get => Exists ? SpoolJournal.Parser.ParseFrom(File.ReadAllBytes(JournalPath)) : null;
        set => DurableFile.Replace(JournalPath, value.ToByteArray(), UnixFileMode.UserRead | UnixFileMode.UserWrite);
    }

    private string JournalPath => Path.Combine(path, "journal");

    // pg_receivewal begins with the last partial segment that it finds.
    public void ResetIncoming(string firstSegment)
    {
        _incoming.Dispose();
        using var directory = Entry.OpenRoot(path);
        directory.Remove(Entry.NameOf(IncomingName));
        Directory.CreateDirectory(KeptPath, Private);
        Directory.CreateDirectory(IncomingPath).UnixFileMode = Shared;
        var first = Path.Combine(IncomingPath, firstSegment + SegmentDirectory.PartialSuffix);
        File.WriteAllBytes(first, []);
        File.SetUnixFileMode(first, Shared);
        DurableFile.FlushDirectory(path);
    }

    /// <summary>Closes the files. The next call opens them again.</summary>
    public void Dispose()
    {
        _kept.Dispose();
        _incoming.Dispose();
    }
}
