using System.Net;
using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.Time.Testing;
using SwarmOrleans.Cli.Commands.Nodes;

namespace SwarmOrleans.Tests.Unit.CommandLine;

/// <summary>Serves one release, without a socket.</summary>
internal sealed class ModelWebServer : IDisposable
{
    public const string Folder = "https://downloads.test/latest";

    private readonly FakeTimeProvider _time = new();

    public ModelWebServer() => Downloads = new Downloads(() => new Handler(this), _time) { Proxy = Proxy };

    public Downloads Downloads { get; }

    /// <summary>Once it has an address, it refuses every tunnel.</summary>
    public WebProxy Proxy { get; } = new();

    public Dictionary<string, byte[]> Files { get; } = [];

    public bool IsSilent { get; set; }

    /// <summary>The package for arm64 is listed, and missing.</summary>
    public void Publish(string version)
    {
        var name = $"swarmorleans_{version}_amd64.deb";
        Files[name] = Encoding.UTF8.GetBytes(ModelSwarm.PackageText(version));
        var digest = Convert.ToHexStringLower(SHA256.HashData(Files[name]));
        Files["SHA256SUMS"] = Encoding.UTF8.GetBytes(
            $"{digest}  {name}\n{digest}  swarmorleans_{version}_arm64.deb\n{digest}  install.sh\n");
    }

    public void Dispose() => Downloads.Dispose();

    private sealed class Handler(ModelWebServer server) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (server.IsSilent)
            {
                server._time.Advance(Downloads.IdleTimeout);
            }

            if (server.Proxy.Address is { } proxy)
            {
                throw new HttpRequestException(
                    HttpRequestError.ProxyTunnelError, $"{proxy}", null, HttpStatusCode.ProxyAuthenticationRequired);
            }

            cancellationToken.ThrowIfCancellationRequested();
            var name = request.RequestUri!.AbsoluteUri.Replace($"{Folder}/", "", StringComparison.Ordinal);
            var status = server.Files.TryGetValue(name, out var content) ? HttpStatusCode.OK : HttpStatusCode.NotFound;
            return Task.FromResult(new HttpResponseMessage(status) { Content = new ByteArrayContent(content ?? []) });
        }
    }
}
