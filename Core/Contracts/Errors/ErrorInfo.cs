using System.Text;
using Grpc.Core;

namespace SwarmOrleans.Contracts;

/// <summary>The machine-readable part of an error, sent in gRPC trailers.</summary>
/// <param name="Reason">Why the request failed.</param>
/// <param name="Argument">A value whose meaning depends on the reason.</param>
/// <param name="Subject">The object of a stack that failed, such as <c>service shop_web</c>.</param>
public sealed record ErrorInfo(ErrorReason Reason = ErrorReason.Unspecified, string Argument = "", string Subject = "")
{
    private const string ReasonKey = "swarm-error-reason";
    private const string ArgumentKey = "swarm-error-argument-bin";
    private const string SubjectKey = "swarm-error-subject-bin";

    // Clients limit the size of trailers, and an invalid name can have any length.
    private const int MaxLength = 512;

    /// <summary>Null for a transport error, or an error from a manager of an earlier release.</summary>
    public static ErrorInfo? Of(RpcException error)
    {
        ArgumentNullException.ThrowIfNull(error);
        return error.Trailers.GetValue(ReasonKey) is { } name
            ? new(Enum.TryParse<ErrorReason>(name, out var reason) ? reason : ErrorReason.Unspecified, Decode(ArgumentKey), Decode(SubjectKey))
            : null;

        string Decode(string key) => Encoding.UTF8.GetString(error.Trailers.GetValueBytes(key) ?? []);
    }

    /// <summary>The trailers that <see cref="Of"/> reads.</summary>
    public Metadata ToTrailers() => new() { { ReasonKey, Reason.ToString() }, { ArgumentKey, Encode(Argument) }, { SubjectKey, Encode(Subject) } };

    private static byte[] Encode(string text) => Encoding.UTF8.GetBytes(text, 0, Math.Min(text.Length, MaxLength));
}
