using Google.Protobuf.Collections;
using Grpc.Core;
using SwarmOrleans.Csi.V1;

namespace SwarmOrleans.CsiPlugin;

/// <summary>Rejects calls with the status codes of the CSI specification.</summary>
internal static class Rules
{
    public static void Argument(bool holds, string rule) => Require(holds, StatusCode.InvalidArgument, rule);

    public static void Precondition(bool holds, string rule) => Require(holds, StatusCode.FailedPrecondition, rule);

    public static void Advertised(bool isAdvertised) => Require(isAdvertised, StatusCode.Unimplemented, "this capability is not advertised");

    public static void Authenticated(PoolVolume volume, MapField<string, string> secrets) =>
        Require(volume.Size == 0 || secrets.GetValueOrDefault("password") == volume.Password, StatusCode.Unauthenticated, "wrong password");

    public static void Usable(PoolVolume volume, VolumeCapability? capability, MapField<string, string> secrets)
    {
        Require(volume.Size > 0, StatusCode.NotFound, "no such volume");
        Argument($"{capability}" == volume.Capability, $"volume_capability must be {volume.Capability}, not {capability}");
        Authenticated(volume, secrets);
    }

    public static void Require(bool holds, StatusCode code, string rule)
    {
        if (!holds)
        {
            throw new RpcException(new Status(code, rule));
        }
    }
}
