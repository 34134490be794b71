using Grpc.Core;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.EngineApi.Http;

/// <summary>Docker's own error texts, which its clients match, selected by the error's typed reason.</summary>
internal static class DockerErrorMessages
{
    public static Status Of(RpcException error)
    {
        var (info, code) = (ErrorInfo.Of(error), error.StatusCode);
        return info?.Reason switch
        {
            ErrorReason.VersionConflict => new(StatusCode.Unknown, "update out of sequence"),
            ErrorReason.NoLeader => new(
                StatusCode.Unknown, "The swarm does not have a leader. It's possible that too few managers are online. Make sure more than half of the managers are online."),
            ErrorReason.ServiceNameInUse => new(code, $"name conflicts with an existing object: service {info.Argument} already exists"),
            ErrorReason.InvalidDnsName => new(code, "name must be valid as a DNS name component"),
            ErrorReason.InvalidPayloadName => new(code, $"invalid name, only {info.Argument} [a-zA-Z0-9-_.] characters allowed, and the start and end character must be [a-zA-Z0-9]"),
            ErrorReason.InvalidSecretSize => new(code, $"secret data must be larger than 0 and less than {info.Argument} bytes"),
            ErrorReason.InvalidConfigSize => new(code, $"config data must be larger than 0 and less than {info.Argument} bytes"),
            ErrorReason.InvalidEndpoint => new(code, $"EndpointSpec: {info.Argument}"),
            ErrorReason.MissingConstraintOperator => new(StatusCode.Unknown, "constraint expected one operator from ==, !="),
            ErrorReason.ServiceRenamed => new(code, "renaming services is not supported"),
            ErrorReason.ServiceModeChanged => new(code, "service mode change is not allowed"),
            ErrorReason.PayloadChanged => new(code, "only updates to Labels are allowed"),
            _ => error.Status,
        };
    }
}
