using System.IO.Pipelines;

namespace SwarmOrleans.EngineApi.Sockets;

/// <summary>What a client sends, whose end is told only when all before it has been read: the HTTP server drops a request with a body otherwise.</summary>
internal sealed class LateEnd(PipeReader connection) : PipeReader
{
    // What there was to read when the end was last kept back.
    private long _left = long.MaxValue;

    public override async ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default) => Show(await connection.ReadAsync(cancellationToken));

    public override bool TryRead(out ReadResult result)
    {
        var isThere = connection.TryRead(out result);
        result = isThere ? Show(result) : result;
        return isThere;
    }

    public override void AdvanceTo(SequencePosition consumed) => connection.AdvanceTo(consumed);

    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined) => connection.AdvanceTo(consumed, examined);

    public override void CancelPendingRead() => connection.CancelPendingRead();

    public override void Complete(Exception? exception = null) => connection.Complete(exception);

    private ReadResult Show(ReadResult result)
    {
        // Who has taken nothing since waits for more, and none will come.
        if (!result.IsCompleted || result.Buffer.IsEmpty || result.Buffer.Length >= _left)
        {
            return result;
        }

        _left = result.Buffer.Length;
        return new ReadResult(result.Buffer, result.IsCanceled, isCompleted: false);
    }
}
