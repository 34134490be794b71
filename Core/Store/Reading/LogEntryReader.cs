using SwarmOrleans.Contracts;
using SwarmOrleans.Store.Applying;
using SwarmOrleans.Store.Encryption;
using SwarmOrleans.Store.Proposing;

namespace SwarmOrleans.Store.Reading;

/// <summary>Reads log entries without a replica: for tools.</summary>
public sealed class LogEntryReader(Keyring keyring) : IDisposable
{
    private readonly FrameCipher _cipher = new(keyring);

    /// <summary>The commands in an entry.</summary>
    /// <exception cref="UnknownKeyException">The keyring lacks its key.</exception>
    /// <exception cref="InvalidDataException">It is damaged.</exception>
    public IReadOnlyList<LogCommand> Read(ReadOnlyMemory<byte> entry)
    {
        using var content = EntryContent.Open(_cipher, new(entry));
        return [.. content.Commands.Select(c => LogCommand.Parser.ParseFrom(c.Span))];
    }

    /// <summary>The object that a command writes; null for a removal. A task that keeps the parts it had comes without them.</summary>
    public static IStoreObject? ObjectOf(LogCommand command, LogWrite write)
    {
        if (write.Action == LogWrite.Types.Action.Remove)
        {
            return null;
        }

        var item = ObjectCodec.Parse((ObjectKind)write.Kind, write.Content);
        if (item is SwarmTask task && write.Parts > 0)
        {
            var parts = command.TaskParts[write.Parts - 1];
            (task.Spec, task.ServiceAnnotations, task.Endpoint) = (parts.Spec, parts.ServiceAnnotations, parts.Endpoint);
        }

        return item;
    }

    /// <inheritdoc />
    public void Dispose() => _cipher.Dispose();
}
