using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Http;
using SwarmOrleans.Contracts;
using SwarmOrleans.EngineApi.Http;

namespace SwarmOrleans.EngineApi.Access;

/// <summary>Lets in over the network who shows the certificate of a login. Certificates of nodes are signed by another authority: they are none.</summary>
/// <param name="swarm">The swarm, which keeps the logins.</param>
/// <param name="self">This node.</param>
/// <param name="names">Host names and addresses by which clients reach this server.</param>
/// <param name="time">Clock.</param>
internal sealed class LoginGate(SwarmClients swarm, ILocalNode self, IReadOnlyList<string> names, TimeProvider time)
{
    // So long may a revoked login go on.
    private static readonly TimeSpan Freshness = TimeSpan.FromSeconds(1);

    private static readonly object ReadOnlyKey = new();

    // As which node: in another swarm it has another authority.
    private (string NodeId, SslServerAuthenticationOptions Options)? _server;
    private (long Read, Dictionary<string, Login> Logins) _known = (0, []);

    /// <summary>True when the caller may only read.</summary>
    public static bool IsReadOnly(HttpContext context) => context.Items.ContainsKey(ReadOnlyKey);

    /// <summary>How the server proves who it is, and whom it trusts. Fails while this node is no manager: it knows no logins.</summary>
    public async ValueTask<SslServerAuthenticationOptions> ServerAsync(CancellationToken cancellationToken)
    {
        var node = self.NodeId;
        if (_server is { } known && known.NodeId == node)
        {
            return known.Options;
        }

        var issued = await swarm.Logins.IssueServerCertificateAsync(new IssueServerCertificateRequest { Names = { names } }, cancellationToken: cancellationToken);
        var trust = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        trust.CustomTrustStore.Add(X509Certificate2.CreateFromPem(issued.CaCert.ToStringUtf8()));
        var server = new SslServerAuthenticationOptions
        {
            ServerCertificate = X509Certificate2.CreateFromPem(issued.Cert.ToStringUtf8(), issued.Key.ToStringUtf8()),
            ClientCertificateRequired = true,
            CertificateChainPolicy = trust,
        };
        _server = (node, server);
        return server;
    }

    /// <summary>Passes a request on, unless its login is over or does not allow it. Those that came through a unix socket need none.</summary>
    public async Task RunAsync(HttpContext context, RequestDelegate next)
    {
        if (context.Connection.ClientCertificate is not { } certificate)
        {
            await next(context);
            return;
        }

        if (!(await LoginsAsync(context.RequestAborted)).TryGetValue(certificate.SerialNumber, out var login)
            || login.RevokedAt is not null || login.ExpiresAt.ToDateTimeOffset() <= time.GetUtcNow())
        {
            throw new ApiException(StatusCodes.Status401Unauthorized, "this login was revoked or has expired");
        }

        if (login.IsReadOnly)
        {
            context.Items[ReadOnlyKey] = login;
            if (!(HttpMethods.IsGet(context.Request.Method) || HttpMethods.IsHead(context.Request.Method)) || context.Request.Path == "/swarm/unlockkey")
            {
                throw new ApiException(StatusCodes.Status403Forbidden, $"login {login.Name} is read-only");
            }
        }

        await next(context);
    }

    private async Task<Dictionary<string, Login>> LoginsAsync(CancellationToken cancellationToken)
    {
        var known = _known;
        if (known.Read == 0 || time.GetElapsedTime(known.Read) > Freshness)
        {
            var read = time.GetTimestamp();
            var answer = await swarm.Logins.ListLoginsAsync(new ListLoginsRequest(), cancellationToken: cancellationToken);
            _known = known = (read, answer.Logins.ToDictionary(l => l.Serial, StringComparer.OrdinalIgnoreCase));
        }

        return known.Logins;
    }
}
