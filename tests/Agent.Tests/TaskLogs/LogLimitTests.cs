using System.Net;
using Docker.DotNet;
using Docker.DotNet.Handler.Abstractions;
using Docker.DotNet.Models;
using SwarmOrleans.Agent.TaskLogs;
using SwarmOrleans.Testing;

namespace SwarmOrleans.Tests.Unit.Agent.Docker;

public sealed class LogLimitTests
{
    [Theory]
    [InlineData(null, "json-file", "json-file max-file=5 max-size=20m")]
    [InlineData(" tag=x", "json-file", "json-file max-file=5 max-size=20m tag=x")]
    [InlineData("json-file max-file=2", "json-file", "json-file max-file=2 max-size=20m")]
    [InlineData(null, "json-file max-file=9", "json-file max-size=20m")]
    [InlineData("json-file", "local max-size=1m", "json-file max-file=5 max-size=20m")]
    public void UnlimitedJsonFile_GetsTheLimit(string? asked, string engine, string expected)
    {
        var limited = LogLimit.Limit(Parse(asked), Parse(engine)!)!;
        var options = limited.Config!.Select(o => $"{o.Key}={o.Value}").Order(StringComparer.Ordinal);
        Assert.Equal(expected, string.Join(' ', options.Prepend(limited.Type)));
    }

    [Theory]
    [InlineData(null, "journald")]
    [InlineData(null, "json-file max-size=1g")]
    [InlineData("json-file", "json-file max-size=1g")]
    [InlineData(" max-size=1m", "json-file")]
    [InlineData(" tag=x", "syslog")]
    [InlineData("none", "json-file")]
    public void OtherLogs_AreLeftAlone(string? asked, string engine)
    {
        var config = Parse(asked);
        Assert.Same(config, LogLimit.Limit(config, Parse(engine)!));
    }

    [Fact]
    public async Task EngineThatRefusesTheProbe_CostsTheLimit_ButNotTheTask()
    {
        var log = new LogLines();
        using var engine = new RefusingEngine();
        using var client = new DockerClientBuilder()
            .WithEndpoint(new Uri("unix:///unused.sock"))
            .WithAuthProvider(engine)
            .Build();
        using var limit = new LogLimit(client, log);
        var container = new CreateContainerParameters { Name = "web.1", Image = "web", HostConfig = new() };

        await limit.ApplyAsync(container, "node1");

        Assert.Null(container.HostConfig.LogConfig?.Config);
        Assert.Contains(log.All, line => line.Contains("web.1 gets no log limit", StringComparison.Ordinal));
    }

    private static LogConfig? Parse(string? text)
    {
        if (text?.Split(' ') is not [var driver, .. var options])
        {
            return null;
        }

        var config = options.ToDictionary(o => o.Split('=')[0], o => o.Split('=')[1]);
        return new LogConfig { Type = driver, Config = config };
    }

    // It takes the place of the client's transport.
    private sealed class RefusingEngine : HttpMessageHandler, IAuthProvider
    {
        public bool TlsEnabled => false;

        public HttpMessageHandler ConfigureHandler(HttpMessageHandler handler) => this;

        protected override Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var isInfo = request.RequestUri!.AbsolutePath.EndsWith("/info", StringComparison.Ordinal);
            return Task.FromResult(new HttpResponseMessage(isInfo ? HttpStatusCode.OK : HttpStatusCode.Forbidden)
            {
                Content = new StringContent(isInfo ? """{"LoggingDriver":"json-file"}""" : "denied by a plugin"),
            });
        }
    }
}
