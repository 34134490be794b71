using System.Text;
using System.Text.Json;
using Google.Protobuf;
using SwarmOrleans.Contracts;
using SwarmOrleans.Raft;
using SwarmOrleans.Security;
using SwarmOrleans.Store;
using SwarmOrleans.Store.Reading;

namespace SwarmOrleans.Daemon.RaftTool;

/// <summary>Log and snapshot of a stopped manager as lines of JSON.</summary>
internal sealed class RaftDump
{
    private static readonly JsonFormatter Json = new(JsonFormatter.Settings.Default);

    private readonly StoppedLog _log;
    private readonly Keyring _keyring;
    private readonly bool _isRedacted;
    private readonly TextWriter _output;

    private RaftDump(StoppedLog log, Keyring keyring, bool isRedacted, TextWriter output) =>
        (_log, _keyring, _isRedacted, _output) = (log, keyring, isRedacted, output);

    /// <exception cref="IOException">The manager runs.</exception>
    /// <exception cref="NodeLockedException">The unlock key is missing or another one.</exception>
    /// <exception cref="InvalidDataException">There are no keys for a log.</exception>
    /// <exception cref="Store.Log.LogCorruptException">A file of the log is damaged.</exception>
    public static RaftDump Open(string stateDirectory, UnlockKey? unlockKey, bool isRedacted, TextWriter output)
    {
        using var state = StateDirectory.OpenStopped(stateDirectory);
        if (unlockKey is not null)
        {
            state.Unlock(unlockKey);
        }

        var (keys, current) = state.LoadKeyring() ?? throw new InvalidDataException($"{stateDirectory} has no Raft encryption keys: the node is a worker");
        return new RaftDump(StoppedLog.Open(state.RaftDirectory), new Keyring(keys, current), isRedacted, output);
    }

    /// <summary>The commands of the entries between two indexes.</summary>
    public Task WriteEntries(long first, long last)
    {
        using var reader = new LogEntryReader(_keyring);
        foreach (var entry in _log.Entries.Where(e => e.Index >= first && e.Index <= last))
        {
            foreach (var command in reader.Read(entry.Payload))
            {
                WriteLine(json => Write(json, entry, command));
            }
        }

        return Task.CompletedTask;
    }

    /// <summary>All objects in the snapshot.</summary>
    public async Task WriteSnapshotAsync(CancellationToken cancellationToken)
    {
        await using var store = await _log.LoadSnapshotAsync(_keyring, cancellationToken);
        foreach (var kind in Enum.GetValues<ObjectKind>())
        {
            Write(store.Current.All(kind));
        }
    }

    /// <summary>Objects after the whole log.</summary>
    /// <param name="kind">Their kind.</param>
    /// <param name="id">Only that one; empty for all.</param>
    /// <param name="name">Only those of that name; empty for all.</param>
    /// <param name="cancellationToken">Gives up.</param>
    public async Task WriteObjectsAsync(ObjectKind kind, string id, string name, CancellationToken cancellationToken)
    {
        await using var store = await _log.LoadSnapshotAsync(_keyring, cancellationToken);
        foreach (var entry in _log.Entries)
        {
            store.Apply(entry.Index, entry.Term, new(entry.Payload));
        }

        Write(store.Current.All(kind).Where(o => (id.Length == 0 || o.Id == id) && (name.Length == 0 || DisplayNames.Of(o) == name)));
    }

    private void Write(IEnumerable<IStoreObject> items)
    {
        foreach (var item in items)
        {
            WriteLine(json =>
            {
                json.WriteString("kind", item.Kind.ToString());
                WriteObject(json, item);
            });
        }
    }

    private void Write(Utf8JsonWriter json, StoppedLogEntry entry, LogCommand command)
    {
        json.WriteNumber("index", entry.Index);
        json.WriteNumber("term", entry.Term);
        json.WriteString("manager", command.Origin);
        json.WriteString("time", DateTimeOffset.UnixEpoch.AddTicks(command.Time));
        if (command.Report is { } report)
        {
            json.WritePropertyName("report");
            json.WriteRawValue(Json.Format(report));
        }

        json.WriteStartArray("transactions");
        foreach (var transaction in command.Transactions)
        {
            json.WriteStartObject();
            json.WriteStartArray("conditions");
            transaction.Conditions.ToList().ForEach(c => json.WriteRawValue(Json.Format(c)));
            json.WriteEndArray();
            json.WriteStartArray("writes");
            foreach (var write in transaction.Writes)
            {
                json.WriteStartObject();
                json.WriteString("action", write.Action.ToString());
                json.WriteString("kind", ((ObjectKind)write.Kind).ToString());
                if (LogEntryReader.ObjectOf(command, write) is { } item)
                {
                    WriteObject(json, item);
                }
                else
                {
                    json.WriteString("id", write.Id);
                }

                json.WriteEndObject();
            }

            json.WriteEndArray();
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }

    private void WriteObject(Utf8JsonWriter json, IStoreObject item)
    {
        json.WritePropertyName("object");
        json.WriteRawValue(Json.Format(_isRedacted ? Redaction.Of(item) : item));
    }

    private void WriteLine(Action<Utf8JsonWriter> write)
    {
        using var buffer = new MemoryStream();
        using (var json = new Utf8JsonWriter(buffer))
        {
            json.WriteStartObject();
            write(json);
            json.WriteEndObject();
        }

        _output.WriteLine(Encoding.UTF8.GetString(buffer.GetBuffer(), 0, (int)buffer.Length));
    }
}
