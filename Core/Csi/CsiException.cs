using Grpc.Core;

namespace SwarmOrleans.Csi;

/// <summary>A plugin is missing, or a call to it failed.</summary>
public sealed class CsiException(string message, StatusCode code = StatusCode.Unavailable) : Exception(message)
{
    /// <summary>The plugin's status code.</summary>
    public StatusCode Code => code;

    /// <summary>Whether the plugin rejected the request itself. After any other failure, the call may have had an effect.</summary>
    public bool IsRejection => code is StatusCode.InvalidArgument or StatusCode.OutOfRange or StatusCode.AlreadyExists or StatusCode.ResourceExhausted
        or StatusCode.Unimplemented or StatusCode.Unauthenticated or StatusCode.PermissionDenied;
}
