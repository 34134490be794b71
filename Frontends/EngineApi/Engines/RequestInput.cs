using System.Buffers;
using System.IO.Pipelines;
using System.Text;
using System.Text.RegularExpressions;

namespace SwarmOrleans.EngineApi.Engines;

/// <summary>
/// The HTTP server's input, which reports EOF before an upgrade request. Kestrel supports neither an upgrade with a body, as <c>docker exec</c> sends it, nor
/// half-close afterwards.
/// </summary>
internal sealed partial class RequestInput(PipeReader connection) : PipeReader
{
    private const int LongestHead = 64 << 10;
    private const int LongestStart = 256;

    private static readonly ReadResult End = new(ReadOnlySequence<byte>.Empty, isCanceled: false, isCompleted: true);

    /// <summary>True when such a request has come; it has not been read.</summary>
    public bool IsUpgrade { get; private set; }

    public override async ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
    {
        while (!IsUpgrade)
        {
            var result = await connection.ReadAsync(cancellationToken);
            if (Look(result) is { } seen)
            {
                return seen;
            }
        }

        return End;
    }

    public override bool TryRead(out ReadResult result)
    {
        result = End;
        return IsUpgrade || (connection.TryRead(out var read) && Look(read) is { } seen && (result = seen).Buffer.Length >= 0);
    }

    public override void AdvanceTo(SequencePosition consumed) => AdvanceTo(consumed, consumed);

    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined)
    {
        if (!IsUpgrade)
        {
            connection.AdvanceTo(consumed, examined);
        }
    }

    public override void CancelPendingRead() => connection.CancelPendingRead();

    public override void Complete(Exception? exception = null)
    {
        if (!IsUpgrade)
        {
            connection.Complete(exception);
        }
    }

    /// <summary>The head of a request, with the empty line after it; null while it is not whole.</summary>
    public static string? HeadOf(ReadOnlySequence<byte> buffer)
    {
        var text = Encoding.Latin1.GetString(buffer.Slice(0, Math.Min(buffer.Length, LongestHead)));
        return text.IndexOf("\r\n\r\n", StringComparison.Ordinal) is > 0 and var end ? text[..(end + 4)] : null;
    }

    // Null when more must come before the server may see it.
    private ReadResult? Look(ReadResult result)
    {
        var buffer = result.Buffer;
        if (result.IsCanceled || result.IsCompleted || !Start().IsMatch(Encoding.Latin1.GetString(buffer.Slice(0, Math.Min(buffer.Length, LongestStart)))))
        {
            return result;
        }

        var head = HeadOf(buffer);
        if (head is null && buffer.Length < LongestHead)
        {
            connection.AdvanceTo(buffer.Start, buffer.End);
            return null;
        }

        if (head is null || !Upgrade().IsMatch(head))
        {
            return result;
        }

        connection.AdvanceTo(buffer.Start);
        IsUpgrade = true;
        return End;
    }

    // The requests that clients of an engine upgrade.
    [GeneratedRegex(@"^(POST|GET) (/v[0-9.]+)?/(exec/[^/ ]+/start|containers/[^/ ]+/attach(/ws)?|session|grpc)[? ]")]
    private static partial Regex Start();

    [GeneratedRegex(@"\r\nUpgrade:", RegexOptions.IgnoreCase)]
    private static partial Regex Upgrade();
}
