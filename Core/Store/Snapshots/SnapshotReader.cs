using System.Buffers.Binary;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Store.Applying;
using SwarmOrleans.Store.Encryption;
using SwarmOrleans.Store.Tables;

namespace SwarmOrleans.Store.Snapshots;

/// <summary>Reads what <see cref="SnapshotWriter"/> wrote.</summary>
internal sealed class SnapshotReader
{
    // A frame holds at most one record above the writer's limit; a longer length is damage, not data.
    private const int MaxFrameLength = 64 << 20;

    private const int RecentlySeen = 4096;

    private readonly Timestamp?[] _times = new Timestamp?[RecentlySeen];
    private readonly ObjectVersion?[] _versions = new ObjectVersion?[RecentlySeen];
    private readonly TableDraft _draft = TableSet.Empty.Edit();
    private readonly List<SwarmTask> _tasks = [];
    private readonly List<LogTaskParts> _parts = [];
    private readonly Stream _source;
    private readonly FrameCipher _cipher;
    private readonly SharedParts _shared;

    // Used again for every frame.
    private byte[] _sealed = [];
    private byte[] _frame = [];
    private SnapshotHeader? _header;
    private long _number;
    private long _read;

    public SnapshotReader(Stream source, FrameCipher cipher)
    {
        _source = source;
        _cipher = cipher;
        _shared = new SharedParts(_parts, _draft);
    }

    /// <summary>Where in the stream the frame begins that was read last.</summary>
    public long Offset { get; private set; }

    /// <exception cref="InvalidDataException">The snapshot is damaged or cut off.</exception>
    /// <exception cref="UnknownKeyException">Its key is not here.</exception>
    public async ValueTask<StoreState> ReadAsync(CancellationToken cancellationToken)
    {
        var magic = new byte[SnapshotWriter.Magic.Length];
        await ReadExactlyAsync(magic, cancellationToken);
        if (!magic.AsSpan().SequenceEqual(SnapshotWriter.Magic))
        {
            throw new InvalidDataException("not a snapshot");
        }

        while (await ReadFrameAsync(cancellationToken) is > 0 and var length)
        {
            Read(_frame.AsSpan(0, length));
        }

        if (_header is null)
        {
            throw new InvalidDataException("the snapshot has no header");
        }

        _draft.AddTasks(_tasks);
        return new StoreState(_header.Version, _header.Index, _draft.Freeze(), Origins(_header));
    }

    private void Read(ReadOnlySpan<byte> frame)
    {
        while (!frame.IsEmpty)
        {
            var record = TakeRecord(ref frame);
            if (_header is null)
            {
                _header = SnapshotHeader.Parser.ParseFrom(record);
            }
            else
            {
                Add(SnapshotRecord.Parser.ParseFrom(record));
            }
        }
    }

    // The stream parser would need a buffer for each record.
    private static ReadOnlySpan<byte> TakeRecord(ref ReadOnlySpan<byte> frame)
    {
        var (length, used) = (0, 0);
        do
        {
            length |= (frame[used] & 0x7F) << (7 * used);
        }
        while (frame[used++] > 0x7F);

        var record = frame.Slice(used, length);
        frame = frame[(used + length)..];
        return record;
    }

    private void Add(SnapshotRecord record)
    {
        if (record.TaskParts is not null)
        {
            _parts.Add(record.TaskParts);
        }

        var item = ObjectCodec.Parse((ObjectKind)record.Kind, record.Content);
        if (PackedObject.Holds(item.Kind))
        {
            Put(new StoredObject(PackedObject.Of(item)), item);
            return;
        }

        if (item.Meta is { } meta)
        {
            meta.Version = Share(_versions, meta.Version);
            meta.CreatedAt = Share(_times, meta.CreatedAt);
            meta.UpdatedAt = Share(_times, meta.UpdatedAt);
        }

        if (item is not SwarmTask task)
        {
            Put(new StoredObject(item), item);
            return;
        }

        _shared.Restore(task, record.Parts, null);
        task.SpecVersion = Share(_versions, task.SpecVersion);
        if (task.Status is { } status)
        {
            status.AppliedAt = Share(_times, status.AppliedAt);
        }

        _tasks.Add(task);
    }

    private void Put(StoredObject stored, IStoreObject item)
    {
        _draft.Put(item.Kind, item.Id, default, stored);
        _draft.Mark();
    }

    // What one transaction wrote has one version and one time; the objects of a replica that applied it share them, and so do these.
    private static T? Share<T>(T?[] seen, T? item)
        where T : class
    {
        if (item is null)
        {
            return null;
        }

        ref var place = ref seen[(uint)item.GetHashCode() % RecentlySeen];
        if (!item.Equals(place))
        {
            place = item;
        }

        return place;
    }

    private static PersistentMap<OriginState> Origins(SnapshotHeader header)
    {
        var origins = PersistentMap<OriginState>.Empty;
        foreach (var origin in header.Origins)
        {
            var verdicts = new VerdictWindow.Draft(VerdictWindow.Empty);
            foreach (var known in origin.Verdicts)
            {
                verdicts.Set(known.Sequence, [.. known.Items.Select(VerdictCodec.Decode)]);
            }

            origins = origins.Set(origin.Id, new OriginState(origin.Boot, origin.Floor, verdicts.Freeze(), [.. origin.EndedBoots]));
        }

        return origins;
    }

    // The frame's content is in _frame then; returns its length.
    private async ValueTask<int> ReadFrameAsync(CancellationToken cancellationToken)
    {
        Offset = _read;
        var prefix = new byte[sizeof(int)];
        await ReadExactlyAsync(prefix, cancellationToken);
        var length = BinaryPrimitives.ReadInt32LittleEndian(prefix);
        if (length is < FrameCipher.Overhead or > MaxFrameLength)
        {
            throw new InvalidDataException($"snapshot frame {_number} has invalid length {length}");
        }

        if (_sealed.Length < length)
        {
            (_sealed, _frame) = (new byte[length], new byte[length]);
        }

        await ReadExactlyAsync(_sealed.AsMemory(0, length), cancellationToken);
        return _cipher.Open(FramePurpose.Snapshot, _number++, _sealed.AsSpan(0, length), _frame);
    }

    private async ValueTask ReadExactlyAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        try
        {
            await _source.ReadExactlyAsync(buffer, cancellationToken);
            _read += buffer.Length;
        }
        catch (EndOfStreamException e)
        {
            throw new InvalidDataException($"the snapshot is truncated in frame {_number}", e);
        }
    }
}
