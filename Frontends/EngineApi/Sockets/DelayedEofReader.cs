using System.IO.Pipelines;

namespace SwarmOrleans.EngineApi.Sockets;

/// <summary>Delays EOF until buffered input has been read; otherwise Kestrel drops a request with a body.</summary>
internal sealed class DelayedEofReader(PipeReader connection) : PipeReader
{
    // The buffered length when EOF was last withheld.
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
        // A reader that has consumed nothing since is waiting for input that will never come.
        if (!result.IsCompleted || result.Buffer.IsEmpty || result.Buffer.Length >= _left)
        {
            return result;
        }

        _left = result.Buffer.Length;
        return new ReadResult(result.Buffer, result.IsCanceled, isCompleted: false);
    }
}
