using System.Net;
using System.Net.Sockets;
using System.Net.WebSockets;
using System.Text;
using SwarmOrleans.Lab.Hosts;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>Sends requests from a host to one proxy, whatever their URL. It accepts any certificate.</summary>
internal sealed class RouteClient(Host from, Host proxy, int httpsPort = 443) : IDisposable
{
    /// <summary>The htpasswd line for the password "secret".</summary>
    public const string Ana = "ana:$2y$05$aX1/28C13On412XVc4sU.O5hHCeGMLIw0Ph0wDv1H/RPvVlLNyOh6";

    public static readonly string[] Protocols = ["HTTP", "HTTPS", "HTTP/2", "WebSocket", "WebSocket/2", "gRPC"];

    private readonly HttpClient _client = new(new SocketsHttpHandler
    {
        UseProxy = false,
        UseCookies = false,
        AllowAutoRedirect = false,
        SslOptions = { RemoteCertificateValidationCallback = (_, certificate, _, _) => certificate is not null },
        ConnectCallback = async (context, stop) =>
        {
            var socket = await from.CreateSocketAsync();
            await socket.ConnectAsync(proxy.Address, context.DnsEndPoint.Port == 80 ? 80 : httpsPort, stop);
            return new NetworkStream(socket, ownsSocket: true);
        },
    });

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public static string Script(string name) => Path.Combine(BuiltPrograms.Repository, "tests/routes", name);

    /// <summary>The status, and what the application has said if it was reached.</summary>
    /// <param name="protocol">One of <see cref="Protocols"/>, or a method for HTTPS.</param>
    /// <param name="target">Host and path.</param>
    /// <param name="headers">Lines such as "Name: value".</param>
    public async Task<string> AskAsync(string protocol, string target, params string[] headers)
    {
        var version = protocol is "HTTP/2" or "WebSocket/2" or "gRPC" ? HttpVersion.Version20 : HttpVersion.Version11;
        var fields = headers.Select(header => header.Split(": ", 2)).ToList();
        if (protocol.StartsWith("WebSocket", StringComparison.Ordinal))
        {
            return await UpgradeAsync(target, version, fields);
        }

        var raw = new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true };
        var url = new Uri($"{(protocol == "HTTP" ? "http" : "https")}://{target}", raw);
        var method = Protocols.Contains(protocol) ? HttpMethod.Get : new HttpMethod(protocol);
        using var request = new HttpRequestMessage(method, url) { Version = version };
        request.VersionPolicy = HttpVersionPolicy.RequestVersionExact;
        if (protocol is "gRPC" or "POST")
        {
            request.Method = HttpMethod.Post;
            request.Content = new ByteArrayContent(new byte[5]);
            request.Content.Headers.ContentType = new(protocol == "gRPC" ? "application/grpc" : "text/plain");
        }

        fields.ForEach(field => request.Headers.TryAddWithoutValidation(field[0], field[1]));
        try
        {
            using var response = await _client.SendAsync(request, Stop);
            var body = await response.Content.ReadAsStringAsync(Stop);
            return $"{(int)response.StatusCode}{(response.IsSuccessStatusCode ? $" {body}" : "")}";
        }
        catch (HttpRequestException)
        {
            return "0";
        }
    }

    public void Dispose() => _client.Dispose();

    private async Task<string> UpgradeAsync(string target, System.Version version, List<string[]> fields)
    {
        using var socket = new ClientWebSocket();
        socket.Options.HttpVersion = version;
        socket.Options.HttpVersionPolicy = HttpVersionPolicy.RequestVersionExact;
        socket.Options.CollectHttpResponseDetails = true;
        fields.ForEach(field => socket.Options.SetRequestHeader(field[0], field[1]));
        try
        {
            await socket.ConnectAsync(new Uri($"wss://{target}"), _client, Stop);
            var buffer = new byte[128];
            var message = await socket.ReceiveAsync(buffer, Stop);
            return $"{(int)socket.HttpStatusCode} {Encoding.UTF8.GetString(buffer, 0, message.Count)}";
        }
        catch (WebSocketException)
        {
            return $"{(int)socket.HttpStatusCode}";
        }
    }
}
