using System.Buffers.Text;
using Google.Protobuf;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Restic;

/// <summary>The tags of continuous backups. They tell a recovery all that it needs to replay them.</summary>
internal static class WalTags
{
    private const string Span = "wal=";

    /// <summary>Each with a comma before it. The first two are for people.</summary>
    public static string Of(WalSpan? span) => span is null
        ? ""
        : $",chain={span.ChainId},lsn={Lsn(span.Start)}-{Lsn(span.End)}"
            + $",{Span}{Base64Url.EncodeToString(span.ToByteArray())}";

    /// <summary>Null if the snapshot has no valid one.</summary>
    public static WalSpan? SpanIn(List<string> tags)
    {
        if (tags.Find(tag => tag.StartsWith(Span, StringComparison.Ordinal)) is not { } found)
        {
            return null;
        }

        try
        {
            var span = WalSpan.Parser.ParseFrom(Base64Url.DecodeFromChars(found.AsSpan(Span.Length)));
            var hasTime = span.Until?.ToDateTimeOffset() is not null;
            return hasTime && span.Server is { SegmentBytes: > 0 } && span.Start <= span.End ? span : null;
        }
        catch (Exception e) when (e is FormatException or InvalidProtocolBufferException or InvalidOperationException)
        {
            return null;
        }
    }

    private static string Lsn(ulong position) => $"{position >> 32:X}/{(uint)position:X}";
}
