using System.Net;
using System.Text;

namespace SwarmOrleans.Tests.Unit.DockerApi;

/// <summary>What all of the API's answers have in common.</summary>
public sealed class ProtocolTests : DockerApiTest
{
    [Theory]
    [InlineData("/_ping")]
    [InlineData("/v1.41/_ping")]
    public async Task Ping_Answers_WithTheVersionThatClientsNegotiate(string path)
    {
        using var got = await SendAsync(HttpMethod.Get, path);
        using var head = await SendAsync(HttpMethod.Head, path);

        Assert.Equal("OK", await got.Content.ReadAsStringAsync(Stop));
        Assert.Equal("1.55", Assert.Single(head.Headers.GetValues("Api-Version")));
        Assert.Equal("active/manager", Assert.Single(head.Headers.GetValues("Swarm")));
        Assert.Equal(0, head.Content.Headers.ContentLength);
    }

    [Fact]
    public async Task Version_ThatIsTooNew_IsRefused() => await RefusedAsync(
        HttpStatusCode.BadRequest, "client version 1.99 is too new. Maximum supported API version is 1.55", HttpMethod.Get, "/v1.99/nodes");

    [Fact]
    public async Task Version_ThatIsTooOld_IsRefused_AsItsClientsReadErrors()
    {
        using var refused = await SendAsync(HttpMethod.Get, "/v1.12/nodes");

        Assert.Equal((HttpStatusCode.BadRequest, "text/plain"), (refused.StatusCode, refused.Content.Headers.ContentType!.MediaType));
        Assert.Equal(
            "client version 1.12 is too old. Minimum supported API version is 1.24, please upgrade your client to a newer version\n",
            await refused.Content.ReadAsStringAsync(Stop));
    }

    [Theory]
    [InlineData("GET", "/v1.44/nothing")]
    [InlineData("PUT", "/v1.44/services/create")]
    [InlineData("POST", "/containers/create")]
    public async Task UnknownPath_OrMethod_IsNotFound(string method, string path) =>
        await RefusedAsync(HttpStatusCode.NotFound, "page not found", new HttpMethod(method), path, method == "GET" ? null : "{}");

    [Fact]
    public async Task Errors_HaveATypeWithoutParameters()
    {
        using var response = await SendAsync(HttpMethod.Get, "/services/none");

        Assert.Equal("application/json", response.Content.Headers.ContentType!.ToString());
    }

    [Theory]
    [InlineData("text/plain", HttpStatusCode.BadRequest)]
    [InlineData("application/json; charset=utf-8", HttpStatusCode.Created)]
    public async Task ContentType_MustBeJson_WithAnyParameters(string type, HttpStatusCode expected)
    {
        using var response = await SendAsync(HttpMethod.Post, "/services/create", """{"TaskTemplate":{"ContainerSpec":{"Image":"a"}}}""", type);

        Assert.Equal(expected, response.StatusCode);
    }

    [Fact]
    public async Task Body_PastTheLimit_IsRefused()
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, "/configs/create")
        {
            Content = new StringContent($$"""{"Name":"big","Data":"{{new StringBuilder().Append('A', 5 << 20)}}"}""", Encoding.UTF8, "application/json"),
        };

        // The client hears of the refusal before it sends megabytes.
        request.Headers.ExpectContinue = true;
        using var response = await SendAsync(request);

        Assert.Equal(HttpStatusCode.RequestEntityTooLarge, response.StatusCode);
    }

    [Fact]
    public async Task Worker_SaysThatItIsOne()
    {
        IsManager = false;

        var refused = await AnswerAsync(HttpStatusCode.ServiceUnavailable, HttpMethod.Get, "/nodes");
        var info = await GetAsync("/info");

        Assert.StartsWith("This node is not a swarm manager.", refused!["message"]!.GetValue<string>(), StringComparison.Ordinal);
        Assert.False(info!["Swarm"]!["ControlAvailable"]!.GetValue<bool>());
    }
}
