using Grpc.Core;
using Microsoft.AspNetCore.Http;

namespace SwarmOrleans.EngineApi.Http;

/// <summary>Maps gRPC errors to Docker's HTTP errors. Clients match both the code and the description.</summary>
internal static class RpcErrors
{
    private const string NotReady = "This node is not a swarm manager. Manager is being prepared or has trouble connecting to the cluster.";

    public static (int Status, string Message) ToHttp(RpcException error) => DockerErrorMessages.Of(error) switch
    {
        { StatusCode: StatusCode.Unavailable, DebugException: not null } => (StatusCodes.Status503ServiceUnavailable, NotReady),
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
