using System.Net;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace SwarmOrleans.Tests.Unit.DockerApi;

/// <summary>What is no business of the swarm goes to the local engine, which here is older than the API.</summary>
public sealed class LocalEngineTests : DockerApiTest
{
    private readonly string _socket = Path.Combine(Path.GetTempPath(), $"engine-{Guid.NewGuid():N}.sock");
    private readonly List<string> _asked = [];

    protected override string EngineSocket => _socket;

    [Fact]
    public async Task Containers_AreTheEngines_InTheVersionThatItHas()
    {
        await using var engine = await StartAsync("1.41");

        Assert.Equal("c1", (await GetAsync("/v1.51/containers/json?all=1"))![0]!["Id"]!.GetValue<string>());
        await GetAsync("/v1.30/containers/json");

        Assert.Equal(["GET /v1.41/containers/json?all=1", "GET /v1.30/containers/json"], _asked.Where(a => a.Contains("containers", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Networks_OfBoth_AreOneList()
    {
        await using var engine = await StartAsync("1.41");
        await PostAsync("/networks/create", """{"Name":"back","Driver":"overlay"}""", HttpStatusCode.Created);

        Assert.Equal(["back", "bridge"], (await GetAsync("/networks"))!.AsArray().Select(n => n!["Name"]!.GetValue<string>()).Order());
        Assert.Equal("local", (await GetAsync("/networks/bridge"))!["Scope"]!.GetValue<string>());
        await PostAsync("/networks/create", """{"Name":"own","Driver":"bridge"}""", HttpStatusCode.Created);
        await PostAsync("/networks/create", """{"Name":"usual","Driver":null}""", HttpStatusCode.Created);
        Assert.Equal(2, _asked.Count(a => a == "POST /v1.41/networks/create"));
    }

    [Fact]
    public async Task WhatTheEngineWouldPassOver_IsRefused_WithItsVersion()
    {
        await using var engine = await StartAsync("1.41");

        await RefusedAsync(
            HttpStatusCode.BadRequest,
            "Healthcheck.StartInterval: needs API version 1.44, and the Docker engine of this machine has 1.41",
            HttpMethod.Post,
            "/v1.51/containers/create",
            """{"Image":"a","Healthcheck":{"StartInterval":1000000}}""");
        await PostAsync("/v1.51/containers/create", """{"Image":"a","Healthcheck":{"StartInterval":0}}""", HttpStatusCode.Created);
    }

    [Fact]
    public async Task StoppedEngine_IsNamed_AndTheSwarmGoesOn()
    {
        var refused = await AnswerAsync(HttpStatusCode.ServiceUnavailable, HttpMethod.Get, "/containers/json");

        Assert.StartsWith($"cannot connect to the Docker engine at {_socket}", refused!["message"]!.GetValue<string>(), StringComparison.Ordinal);
        Assert.Empty((await GetAsync("/services"))!.AsArray());
        Assert.Empty((await GetAsync("/networks"))!.AsArray());
    }

    [Fact]
    public async Task SwarmdInItsPlace_IsRefused()
    {
        await using var engine = await StartAsync("1.51", "SwarmOrleans");

        await RefusedAsync(
            HttpStatusCode.ServiceUnavailable, $"--docker-socket: {_socket} leads to a swarmd, not to a Docker engine", HttpMethod.Get, "/containers/json");
    }

    [Theory]
    [InlineData("", "/v1.51", true)]
    [InlineData("/v1.51", "/v1.51", true)]
    [InlineData("/v1.55", "/v1.55", false)]
    public async Task OnlyAClientThatNamesANewVersion_LosesOldFields(string asked, string passed, bool hasStatus)
    {
        await using var engine = await StartAsync("1.55");

        await GetAsync($"{asked}/containers/json");

        Assert.Contains($"GET {passed}/containers/json", _asked);
        Assert.Equal(hasStatus, (await GetAsync($"{asked}/events?since=1&until=2"))!["status"] is not null);
    }

    [Fact]
    public async Task NewClient_GetsItsFormsFromAnOlderEngine()
    {
        await using var engine = await StartAsync("1.41");
        using var request = new HttpRequestMessage(HttpMethod.Get, "/v1.52/events?since=1&until=2");
        request.Headers.Add("Accept", "application/jsonl;q=0.5, application/json-seq");
        using var events = await SendAsync(request);

        Assert.Equal("\u001e{\"Action\":\"start\"}\n", await events.Content.ReadAsStringAsync(Stop));
        Assert.Equal(
            """{"TotalCount":1,"ActiveCount":0,"TotalSize":9,"Reclaimable":5,"Items":null}""",
            (await GetAsync("/v1.55/system/df"))!["ImageUsage"]!.ToJsonString());
        await AnswerAsync(HttpStatusCode.BadRequest, HttpMethod.Get, "/v1.55/images/get?platform=a&platform=b");
    }

    // As much of an engine as the test asks for.
    private async Task<WebApplication> StartAsync(string version, string product = "Docker Engine - Community")
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(k => k.ListenUnixSocket(_socket));
        var app = builder.Build();
        app.Run(async context =>
        {
            _asked.Add($"{context.Request.Method} {context.Request.Path}{context.Request.QueryString}");
            var path = context.Request.Path.Value!;
            context.Response.StatusCode = path.EndsWith("/create", StringComparison.Ordinal) ? StatusCodes.Status201Created : StatusCodes.Status200OK;
            await context.Response.Body.WriteAsync(Encoding.UTF8.GetBytes(path.Split('/')[^1] switch
            {
                "version" => $$"""{"Platform":{"Name":"{{product}}"},"ApiVersion":"{{version}}"}""",
                "networks" => """[{"Name":"bridge","Scope":"local"},{"Name":"other","Scope":"swarm"}]""",
                "bridge" => """{"Name":"bridge","Scope":"local"}""",
                "events" => """{"status":"start","id":"c1","from":"a","Action":"start"}""",
                "df" => """{"LayersSize":9,"Images":[{"Containers":0,"Size":7,"SharedSize":2}],"Volumes":null}""",
                "create" => """{"Id":"new"}""",
                _ => """[{"Id":"c1"}]""",
            }));
        });
        await app.StartAsync(Stop);
        return app;
    }
}
