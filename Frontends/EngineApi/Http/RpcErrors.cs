using Grpc.Core;
using Microsoft.AspNetCore.Http;

namespace SwarmOrleans.EngineApi.Http;

/// <summary>Refusals of the swarm as the engine passes them on: tools look for both halves of the text.</summary>
internal static class RpcErrors
{
    private const string OutOfSequence = "update out of sequence";

    private const string NoLeader =
        "The swarm does not have a leader. It's possible that too few managers are online. Make sure more than half of the managers are online.";

    private const string NotReady = "This node is not a swarm manager. Manager is being prepared or has trouble connecting to the cluster.";

    public static (int Status, string Message) ToHttp(Status status) => EngineWording.Of(status) switch
    {
        // An engine answers both without a code of their own.
        { Detail: var detail } when detail.StartsWith(OutOfSequence, StringComparison.Ordinal) => (StatusCodes.Status500InternalServerError, Text("Unknown", OutOfSequence)),
        { StatusCode: StatusCode.Unavailable, DebugException: not null } => (StatusCodes.Status503ServiceUnavailable, NotReady),
        { StatusCode: StatusCode.Unavailable, Detail: var detail } when detail.Contains("leader", StringComparison.OrdinalIgnoreCase) =>
            (StatusCodes.Status500InternalServerError, Text("Unknown", NoLeader)),
        var other => (HttpStatus(other.StatusCode), Text(other.StatusCode.ToString(), other.Detail)),
    };

    private static string Text(string code, string detail) => $"rpc error: code = {code} desc = {detail}";

    private static int HttpStatus(StatusCode code) => code switch
    {
        StatusCode.InvalidArgument or StatusCode.FailedPrecondition or StatusCode.OutOfRange => StatusCodes.Status400BadRequest,
        StatusCode.Unauthenticated => StatusCodes.Status401Unauthorized,
        StatusCode.PermissionDenied => StatusCodes.Status403Forbidden,
        StatusCode.NotFound => StatusCodes.Status404NotFound,
        StatusCode.AlreadyExists => StatusCodes.Status409Conflict,
        StatusCode.Unimplemented => StatusCodes.Status501NotImplemented,
        StatusCode.Unavailable => StatusCodes.Status503ServiceUnavailable,
        _ => StatusCodes.Status500InternalServerError,
    };
}
