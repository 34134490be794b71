using System.Net;
using System.Net.Http.Headers;
using System.Text;
using SwarmOrleans.EngineApi.Http;
using SwarmOrleans.EngineApi.Registries;

namespace SwarmOrleans.Tests.Unit.DockerApi;

public sealed class RegistryTests
{
    private const string Manifest = """{"config":{"digest":"sha256:c0ffee"}}""";

    [Theory]
    [InlineData("App")]
    [InlineData("")]
    [InlineData("a/../b")]
    public void ImageName_ThatIsNone_IsRefused(string text) => Assert.Throws<ApiException>(() => RegistryClient.ParseImage(text));

    [Fact]
    public async Task Image_OfAPrivateRegistry_IsFound_WithTheLoginThatTheClientSends()
    {
        using var http = new HttpClient(new Registry());
        var login = RegistryLogin.Parse(Convert.ToBase64String("""{"username":"ann","password":"pass"}"""u8).Replace('+', '-'));

        var facts = await new RegistryClient(http, []).InspectAsync(RegistryClient.ParseImage("registry.example/app:1"), login, TestContext.Current.CancellationToken);

        Assert.Equal("sha256:" + Convert.ToHexStringLower(System.Security.Cryptography.SHA256.HashData(Encoding.UTF8.GetBytes(Manifest))), facts.Digest);
        Assert.Equal([new ImagePlatform("arm64", "linux", "")], facts.Platforms);
    }

    [Theory]
    [InlineData("1", 401)]
    [InlineData("gone", 404)]
    public async Task Image_ThatIsNotGiven_IsRefused_WithTheRegistrysReason(string tag, int status)
    {
        using var http = new HttpClient(new Registry { IsOpen = tag == "gone" });

        var refused = await Assert.ThrowsAsync<ApiException>(() => new RegistryClient(http, []).InspectAsync(
            RegistryClient.ParseImage($"registry.example/app:{tag}"), RegistryLogin.None, TestContext.Current.CancellationToken));

        Assert.Equal(status, refused.Status);
    }

    [Theory]
    [InlineData("pass", true)]
    [InlineData("other", false)]
    public async Task Login_IsChecked_ByTheRegistry(string password, bool isGood)
    {
        using var http = new HttpClient(new Registry());
        var given = new LoginRequest { User = "ann", Password = password, Server = "https://registry.example/v1/" };

        var refused = await Record.ExceptionAsync(() => new RegistryClient(http, []).CheckAsync(given.Host, given.Login, TestContext.Current.CancellationToken));

        Assert.Equal(isGood ? null : 401, (refused as ApiException)?.Status);
    }

    [Theory]
    [InlineData("", "registry-1.docker.io")]
    [InlineData("https://index.docker.io/v1/", "registry-1.docker.io")]
    [InlineData("registry.example:5000", "registry.example:5000")]
    public void Login_NamesARegistry(string server, string host) => Assert.Equal(host, new LoginRequest { Server = server }.Host);

    /// <summary>A registry with one image, whose tokens are given to Ann alone.</summary>
    private sealed class Registry : HttpMessageHandler
    {
        public bool IsOpen { get; init; }

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) => Task.FromResult(Answer(request));

        private HttpResponseMessage Answer(HttpRequestMessage request)
        {
            if (request.RequestUri!.AbsoluteUri is "https://tokens.example/get?service=reg&scope=repository%3Aapp%3Apull" or "https://tokens.example/get?service=reg")
            {
                return request.Headers.Authorization?.Parameter == Convert.ToBase64String("ann:pass"u8) ? Text("""{"token":"t1"}""") : new HttpResponseMessage(HttpStatusCode.Unauthorized);
            }

            if (!IsOpen && request.Headers.Authorization?.Parameter != "t1")
            {
                var challenge = new HttpResponseMessage(HttpStatusCode.Unauthorized);
                challenge.Headers.WwwAuthenticate.Add(new AuthenticationHeaderValue("Bearer", "realm=\"https://tokens.example/get\",service=\"reg\",scope=\"x\""));
                return challenge;
            }

            return request.RequestUri.AbsolutePath switch
            {
                "/v2/" => Text("{}"),
                "/v2/app/manifests/1" => Text(Manifest),
                "/v2/app/blobs/sha256:c0ffee" => Text("""{"architecture":"arm64","os":"linux"}"""),
                _ => new HttpResponseMessage(HttpStatusCode.NotFound),
            };
        }

        private static HttpResponseMessage Text(string text) => new(HttpStatusCode.OK) { Content = new StringContent(text) };
    }
}
