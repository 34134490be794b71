using System.Net;
using Microsoft.AspNetCore.Http;
using SwarmOrleans.Contracts;
using Role = SwarmOrleans.Contracts.ProxyBackend.Types.Role;

namespace SwarmOrleans.Tests.Unit.HttpRoutes;

/// <summary>A proxy with a new task and a standby (REL-16).</summary>
public sealed class TwoVersionTests : ProxyWorld
{
    private int _newStatus = 200;

    [Theory]
    [InlineData("GET", "/app-old.js", HttpStatusCode.OK)]
    [InlineData("HEAD", "/app-old.js", HttpStatusCode.OK)]
    [InlineData("GET", "/app-new.js", HttpStatusCode.OK)]
    [InlineData("GET", "/app-none.js", HttpStatusCode.NotFound)]
    [InlineData("POST", "/app-old.js", HttpStatusCode.NotFound)]
    [InlineData("GET", "/app-old", HttpStatusCode.NotFound)]
    public async Task StaticFile_ThatOneVersionLacks_ComesFromTheOther(string method, string path, HttpStatusCode code)
    {
        await StartVersionsAsync();
        using var request = new HttpRequestMessage(new HttpMethod(method), $"https://a.internal{path}");
        using var response = await Client.SendAsync(request, Stop);
        Assert.Equal(code, response.StatusCode);
    }

    [Fact]
    public async Task FileThatTheOtherVersionSupplies_IsReportedAsMissing()
    {
        await StartVersionsAsync();
        await Client.GetStringAsync(new Uri("https://a.internal/app-old.js"), Stop);
        var group = Assert.Single(State.Routes.RecentRequestsOf("service"), group => group.SpecVersion == 0);
        Assert.Equal(RequestGroup.Types.Outcome.Missing, group.Outcome);
    }

    [Theory]
    [InlineData(true, HttpStatusCode.OK)]
    [InlineData(false, HttpStatusCode.NotFound)]
    public async Task NewFile_WaitsAMomentForTheFirstNewTask(bool arrives, HttpStatusCode code)
    {
        var port = await StartBackendAsync("new", context => AnswerAsync(context, "new", 200));
        Apply(new ProxyItem { Id = "new" });
        await StartOldVersionAsync(Role.Earlier, context =>
        {
            if (arrives)
            {
                AddBackend("new", port);
            }

            return AnswerAsync(context, "old", 200);
        });

        using var response = await Client.GetAsync(new Uri("https://a.internal/app-new.js"), Stop);

        Assert.Equal(code, response.StatusCode);
    }

    [Fact]
    public async Task Visitors_GetTheStandby_OnlyWhileTheNewTaskFails()
    {
        await StartVersionsAsync();
        Assert.Equal("new", await VisitAsync());

        Volatile.Write(ref _newStatus, 500);
        await UntilAsync("old");

        Volatile.Write(ref _newStatus, 200);
        await UntilAsync("new");
    }

    [Fact]
    public async Task UntestedTask_GetsVisitors_OnlyIfNoOtherIsLeft()
    {
        await StartBackendAsync("new", context => AnswerAsync(context, "new", 200));
        var untested = State.Routes.Of("a.internal")[0].Balancer.Groups.New[0].Spec;
        Apply(new ProxyItem { Id = "new", Backend = new ProxyBackend(untested) { Role = Role.Untested } });
        await StartOldVersionAsync(Role.Earlier, context => AnswerAsync(context, "old", 200));
        Assert.Equal(["old", "old", "old"], [await VisitAsync(), await VisitAsync(), await VisitAsync()]);

        Apply(new ProxyItem { Id = "old" });
        Assert.Equal("new", await VisitAsync());
    }

    [Fact]
    public async Task Standby_LosesItsStreams_AfterItsGracePeriod()
    {
        await StartOldVersionAsync(Role.Earlier, async context =>
        {
            context.Response.ContentType = "text/event-stream";
            await context.Response.WriteAsync("data: old\n");
            await Task.Delay(Timeout.Infinite, context.RequestAborted);
        });
        using var events = new StreamReader(await Client.GetStreamAsync(new Uri("https://a.internal/"), Stop));
        Assert.Equal("data: old", await events.ReadLineAsync(Stop));

        var standby = State.Routes.Of("a.internal")[0].Balancer.Groups.Earlier[0].Spec.Clone();
        standby.Role = Role.Standby;
        standby.GracePeriod = new Google.Protobuf.WellKnownTypes.Duration { Nanos = 50_000_000 };
        Apply(new ProxyItem { Id = "old", Backend = standby });

        await Assert.ThrowsAnyAsync<IOException>(async () => await events.ReadLineAsync(Stop));
    }

    private async Task UntilAsync(string version)
    {
        var inARow = 0;
        while (inARow < 10)
        {
            inARow = await VisitAsync() == version ? inARow + 1 : 0;
            await Task.Delay(20, Stop);
        }
    }

    private async Task<string> VisitAsync()
    {
        using var response = await Client.GetAsync(new Uri("https://a.internal/"), Stop);
        return await response.Content.ReadAsStringAsync(Stop);
    }

    private async Task StartVersionsAsync()
    {
        await StartBackendAsync("new", context => AnswerAsync(context, "new", Volatile.Read(ref _newStatus)));
        await StartOldVersionAsync(Role.Standby, context => AnswerAsync(context, "old", 200));
    }

    private async Task StartOldVersionAsync(Role role, RequestDelegate handler)
    {
        var port = await StartBackendAsync("old", handler);
        var outdated = new ProxyBackend
        {
            ServiceId = "service",
            Address = "127.0.0.1",
            IsOpen = true,
            Ports = { [80] = (uint)port },
            SpecVersion = 1,
            IsOutdated = true,
            Role = role,
        };
        Apply(new ProxyItem { Id = "old", Backend = outdated });
    }

    private static Task AnswerAsync(HttpContext context, string version, int status)
    {
        var path = context.Request.Path.Value!;
        context.Response.StatusCode = path == "/" || path.Contains(version, StringComparison.Ordinal) ? status : 404;
        return context.Response.WriteAsync(version);
    }
}
