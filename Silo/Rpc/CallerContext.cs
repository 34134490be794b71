using System.Runtime.CompilerServices;
using System.Security.Cryptography.X509Certificates;
using Grpc.Core;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Access;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Security;

namespace SwarmOrleans.Silo.Rpc;

/// <summary>Identifies the node behind a call.</summary>
internal static class CallerContext
{
    /// <summary>Marks connections of the control socket: whoever may open it is taken for this manager.</summary>
    public static readonly object LocalConnection = new();

    // A connection has one certificate and very many calls.
    private static readonly ConditionalWeakTable<X509Certificate2, PeerIdentity> Identities = [];

    /// <summary>The caller's node id, role and cluster; null without a certificate. A user acts through this manager.</summary>
    public static PeerIdentity? Of(ServerCallContext context, SecurityConfig security)
    {
        if (IsLocal(context) || LoginOf(context) is not null)
        {
            return security.Current.Self;
        }

        return context.GetHttpContext().Connection.ClientCertificate is { } certificate ? IdentityOf(certificate) : null;
    }

    /// <summary>The user of a call; null if a node calls.</summary>
    /// <exception cref="RpcException">The user's certificate is no longer valid.</exception>
    public static Caller? UserOf(ServerCallContext context) => IsLocal(context) ? CallerPropagation.Read(context.RequestHeaders)
        : LoginOf(context) is not { } login ? null
        : login.User() ?? throw new RpcException(new Status(StatusCode.Unauthenticated, "this login was revoked or has expired"));

    /// <summary>Null unless the call came with a user's client certificate.</summary>
    public static LoginFeature? LoginOf(ServerCallContext context) => context is LocalCallContext ? null : context.GetHttpContext().Features.Get<LoginFeature>();

    /// <summary>True on the control socket, and in this process.</summary>
    public static bool IsLocal(ServerCallContext context) => context is LocalCallContext
        || context.GetHttpContext().Features.Get<IConnectionItemsFeature>()?.Items.ContainsKey(LocalConnection) == true;

    /// <summary>The caller's node; the interceptor has let only nodes through.</summary>
    public static string NodeIdOf(ServerCallContext context, SecurityConfig security) => Of(context, security)?.NodeId
        ?? throw new RpcException(new Status(StatusCode.PermissionDenied, "Permission denied: no client certificates in request"));

    /// <summary>The address that the caller is seen at; empty if unknown.</summary>
    public static string AddressOf(ServerCallContext context)
    {
        var address = context.GetHttpContext().Connection.RemoteIpAddress;
        return (address is { IsIPv4MappedToIPv6: true } ? address.MapToIPv4() : address)?.ToString() ?? "";
    }

    /// <summary>True when a Docker engine calls, or SwarmKit's own daemon: they speak gRPC by Go's library, our nodes by .NET's.</summary>
    public static bool IsEngine(ServerCallContext context) =>
        context.RequestHeaders.GetValue("user-agent")?.Contains("grpc-go/", StringComparison.Ordinal) == true;

    /// <summary>
    /// True when the packaged swarmd of a version before 0.6.0 calls. Its request for a certificate differs from that
    /// of 0.6.0 only in the user agent, which names the runtime: .NET 10 instead of 11.
    /// </summary>
    public static bool IsTooOld(ServerCallContext context) =>
        context.RequestHeaders.GetValue("user-agent")?.Contains("(.NET 10.", StringComparison.Ordinal) == true;

    private static PeerIdentity? IdentityOf(X509Certificate2 certificate)
    {
        if (!Identities.TryGetValue(certificate, out var identity) && (identity = PeerIdentity.Of(certificate)) is not null)
        {
            Identities.AddOrUpdate(certificate, identity);
        }

        return identity;
    }
}
