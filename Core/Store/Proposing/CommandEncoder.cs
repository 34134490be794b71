using System.Diagnostics;
using Google.Protobuf;
using SwarmOrleans.Contracts;
using SwarmOrleans.Store.Applying;
using SwarmOrleans.Store.Tables;

namespace SwarmOrleans.Store.Proposing;

/// <summary>Encodes transactions as a command, deduplicating the fields that tasks share.</summary>
internal sealed class CommandEncoder(StoreView view)
{
    // A command rarely creates tasks of many services; a longer search would cost more than it saves.
    private const int MaxPartsSearched = 8;

    private readonly LogCommand _command = new();
    private readonly string _trace = TraceParents.Of(Activity.Current);

    // Every task without its parts, one after the other.
    private readonly SwarmTask _own = new();

    /// <summary>
    /// Encodes as many of <paramref name="transactions"/>, from number <paramref name="from"/> on, as fit a command of
    /// <paramref name="maxBytes"/>; at least one, whatever its size.
    /// </summary>
    public static LogCommand Encode(IReadOnlyList<StoreTransaction> transactions, StoreView view, int from = 0, int maxBytes = int.MaxValue)
    {
        var encoder = new CommandEncoder(view);
        var bytes = 0L;
        for (var i = from; i < transactions.Count && bytes < maxBytes; i++)
        {
            var transaction = encoder.Encode(transactions[i]);
            encoder._command.Transactions.Add(transaction);
            bytes += transaction.CalculateSize();
        }

        return encoder._command;
    }

    public static LogCommand Encode(string nodeId, string sessionId, IReadOnlyList<TaskStatusReport> reports)
    {
        var report = new LogStatusReport { NodeId = nodeId, SessionId = sessionId };
        foreach (var item in reports)
        {
            report.Items.Add(new LogStatusReport.Types.Item { TaskId = item.TaskId, Status = item.Status });
        }

        return new LogCommand { Report = report };
    }

    private LogTransaction Encode(StoreTransaction transaction)
    {
        var encoded = new LogTransaction { Term = transaction.Term, NewHistory = transaction.BeginsNewHistory, Trace = TraceOf(transaction) };
        encoded.Conditions.Capacity = transaction.Conditions.Count;
        encoded.Writes.Capacity = transaction.Writes.Count;
        foreach (var condition in transaction.Conditions)
        {
            encoded.Conditions.Add(new LogCondition
            {
                Rule = condition.Rule,
                Kind = (int)condition.Kind,
                Id = condition.Id,
                Version = condition.Version,
                Key = condition.Key,
            });
        }

        foreach (var write in transaction.Writes)
        {
            encoded.Writes.Add(Encode(write));
        }

        return encoded;
    }

    private int TraceOf(StoreTransaction transaction)
    {
        var trace = transaction.Trace.Length > 0 ? transaction.Trace : _trace;
        if (trace.Length == 0)
        {
            return 0;
        }

        // Mostly that of the transaction before, and never of many.
        var index = _command.Traces.IndexOf(trace);
        if (index < 0)
        {
            _command.Traces.Add(trace);
            index = _command.Traces.Count - 1;
        }

        return index + 1;
    }

    private LogWrite Encode(StoreTransaction.Write write)
    {
        var encoded = new LogWrite { Action = write.Action, Kind = (int)write.Kind, Id = write.Id, Version = write.Version };
        if (write.Item is SwarmTask task)
        {
            encoded.Parts = PartsOf(task, write.Version);
            ObjectCodec.CopyOwn(task, _own);
            encoded.Content = BytesOf(_own);
        }
        else if (write.Item is not null)
        {
            encoded.Content = BytesOf(write.Item);
            encoded.Name = PackedObject.Holds(write.Kind) ? UniqueNames.Of(write.Item) ?? "" : "";
        }

        return encoded;
    }

    private static ByteString BytesOf(IMessage item) => UnsafeByteOperations.UnsafeWrap(ObjectCodec.ToBytes(item));

    private int PartsOf(SwarmTask task, ulong version)
    {
        // The write is refused unless the stored task still has this version, so its parts are the ones seen here.
        if (version != 0 && view.Find<SwarmTask>(task.Id) is { } stored && stored.Meta.Version.Index == version && SameParts(stored, task))
        {
            return -1;
        }

        for (var i = _command.TaskParts.Count - 1; i >= Math.Max(0, _command.TaskParts.Count - MaxPartsSearched); i--)
        {
            var known = _command.TaskParts[i];
            if (Same(known.Spec, task.Spec) && Same(known.ServiceAnnotations, task.ServiceAnnotations) && Same(known.Endpoint, task.Endpoint))
            {
                return i + 1;
            }
        }

        _command.TaskParts.Add(ObjectCodec.PartsOf(task));
        return _command.TaskParts.Count;
    }

    private static bool SameParts(SwarmTask a, SwarmTask b) =>
        Same(a.Spec, b.Spec) && Same(a.ServiceAnnotations, b.ServiceAnnotations) && Same(a.Endpoint, b.Endpoint);

    private static bool Same(object? a, object? b) => ReferenceEquals(a, b) || Equals(a, b);
}
