using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using SwarmOrleans.Contracts;
using SwarmOrleans.Security;

namespace SwarmOrleans.Tests.Unit.Security;

/// <summary>Whom each side of a real mTLS handshake accepts. The other side accepts everyone.</summary>
public sealed class HandshakeTests : IDisposable
{
    private const string ClusterId = "cluster";

    private static readonly DateTimeOffset Now = TimeProvider.System.GetUtcNow();

    private readonly RootCa _root = RootCa.Create(Now.AddYears(-1));
    private readonly RootCa _otherRoot = RootCa.Create(Now.AddYears(-1));

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("manager", true)]
    [InlineData("worker", false)]
    [InlineData("other cluster", false)]
    [InlineData("other root", false)]
    public async Task Client_AcceptsOnlyItsManagers(string server, bool isAccepted)
    {
        var serverOptions = Issue(server).ServerOptions();
        serverOptions.RemoteCertificateValidationCallback = (_, certificate, _, _) => certificate is not null;

        Assert.Equal(isAccepted, await SucceedsAsync(Issue("worker").ClientOptions(), serverOptions));
    }

    [Theory]
    [InlineData("manager", true)]
    [InlineData("worker", true)]
    [InlineData("other cluster", false)]
    [InlineData("other root", false)]
    public async Task Server_AcceptsOnlyItsNodes(string client, bool isAccepted)
    {
        var clientOptions = Issue(client).ClientOptions();
        clientOptions.RemoteCertificateValidationCallback = (_, certificate, _, _) => certificate is not null;

        Assert.Equal(isAccepted, await SucceedsAsync(clientOptions, Issue("manager").ServerOptions()));
    }

    [Fact]
    public async Task RootThatWasRemovedAfterTheOptionsWereMade_IsNotTrusted()
    {
        var client = Issue("worker");
        var options = client.ClientOptions();
        client.Replace(Issue("other root").Current);

        Assert.False(await SucceedsAsync(options, Issue("manager").ServerOptions()));
    }

    [Theory]
    [InlineData("manager", 100, false)]
    [InlineData("manager", -100, false)]
    [InlineData("other cluster", 100, true)]
    public async Task ManagerWithAWrongClock_IsRefused_ButEndsNoNodeOfItsCluster(string kind, int days, bool isFinal)
    {
        var (failure, _) = await FailuresOfAsync(Issue("worker").ClientOptions(), Issue(kind, days).ServerOptions());

        Assert.IsType<AuthenticationException>(failure);
        var refusal = Record.Exception(() => ForeignManager.Refuse(failure, "m1:2377", hadSession: false));
        Assert.Equal(isFinal, refusal is JoinException);
    }

    public void Dispose()
    {
        _root.Dispose();
        _otherRoot.Dispose();
    }

    private static async Task<bool> SucceedsAsync(
        SslClientAuthenticationOptions clientOptions, SslServerAuthenticationOptions serverOptions) =>
        await FailuresOfAsync(clientOptions, serverOptions) is (null, null);

    // A refusal fails both sides, in either order. Only the side that refuses knows why.
    private static async Task<(Exception? Client, Exception? Server)> FailuresOfAsync(
        SslClientAuthenticationOptions clientOptions, SslServerAuthenticationOptions serverOptions)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var dialing = new TcpClient();
        await dialing.ConnectAsync((IPEndPoint)listener.LocalEndpoint, Stop);
        using var accepted = await listener.AcceptTcpClientAsync(Stop);
        await using var client = new SslStream(dialing.GetStream());
        await using var server = new SslStream(accepted.GetStream());
        var clientFailure = FailureOfAsync(client.AuthenticateAsClientAsync(clientOptions, Stop), dialing);
        var serverFailure = FailureOfAsync(server.AuthenticateAsServerAsync(serverOptions, Stop), accepted);
        return (await clientFailure, await serverFailure);
    }

    private static async Task<Exception?> FailureOfAsync(Task handshake, TcpClient connection)
    {
        try
        {
            await handshake;
            return null;
        }
        catch (Exception e) when (e is AuthenticationException or IOException)
        {
            // The other side may still wait for a message.
            connection.Close();
            return e;
        }
    }

    private SecurityConfig Issue(string kind, int days = 0)
    {
        var root = kind == "other root" ? _otherRoot : _root;
        var role = kind == "worker" ? NodeRole.Worker : NodeRole.Manager;
        var cluster = kind == "other cluster" ? "other" : ClusterId;
        var request = CertificateSigningRequest.Create();
        var now = Now.AddDays(days);
        var certificate = root.Issue(request.CsrPem, "node", role, cluster, RootCa.DefaultNodeValidity, now);
        return new SecurityConfig(NodeIdentity.Create(certificate, request.KeyPem, root.CertificatePem, now));
    }
}
