using Microsoft.Extensions.Time.Testing;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Backups;

namespace SwarmOrleans.Tests.Unit.Agent.OffsiteBackups;

/// <summary>A server among other programs, whose save fails.</summary>
public sealed class RedisSaveTests
{
    private readonly FakeContainers _containers = new();

    public RedisSaveTests()
    {
        _containers.Set("all-in-one");
        _containers.Processes.Add(new WriterProcess("supervisord", "/"));
        _containers.Exec = spec => throw new TaskException(string.Join(' ', spec.Command.Skip(4)));
    }

    [Theory]
    [InlineData("/data", true)]
    [InlineData("/elsewhere", false)]
    [InlineData(null, true)]
    public async Task Failure_Counts_UnlessTheKeysAreElsewhere(string? directory, bool counts)
    {
        _containers.Processes.Add(new WriterProcess("redis-server *:6379", directory));

        Assert.Equal(counts, await SaveAsync() is not null);
    }

    [Theory]
    [InlineData("/usr/bin/redis-server 127.0.0.1:6380", "--port 6380")]
    [InlineData("valkey-server *:7000 [cluster]", "--port 7000")]
    [InlineData("redis-server unixsocket:/run/redis.socket", "--port 0 --unixsocket /run/redis.socket")]
    [InlineData("redis-server /etc/redis.conf", "")]
    public async Task Server_IsAskedAtTheAddressInItsTitle(string title, string flags)
    {
        _containers.Processes.Add(new WriterProcess(title, "/data"));

        Assert.Equal(flags, await SaveAsync());
    }

    private Task<string?> SaveAsync() =>
        new RedisSaves(_containers, new FakeTimeProvider()).RunAsync("data", TestContext.Current.CancellationToken);
}
