using Microsoft.Extensions.Time.Testing;
using SwarmOrleans.Cli.Contexts;

namespace SwarmOrleans.Tests.Unit.CommandLine;

public sealed class SshFailoverTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly StringWriter _warnings = new();

    [Theory]
    [InlineData("well well", "0")]
    [InlineData("dead well", "1")]
    [InlineData("refused leaderless well", "2")]
    [InlineData("dead leaderless dead", "1")]
    [InlineData("refused password password", "1")]
    public async Task Call_GoesToTheBestManager(string states, string expected)
    {
        var managers = states.Split(' ').Select((state, index) => new Endpoint($"{index}", state)).ToList();

        Assert.Equal(expected, await AskAsync(Connect(managers)));
    }

    [Fact]
    public async Task FailedCall_IsNotRepeated_ButTheNextMovesOn()
    {
        var first = new Endpoint("a", "well");
        var client = Connect([first, new("b", "well")]);
        await AskAsync(client);
        first.State = "refused";

        await Assert.ThrowsAsync<HttpRequestException>(() => AskAsync(client));
        Assert.Equal("b", await AskAsync(client));
    }

    [Fact]
    public async Task ChangedHostKey_IsNotPassedOverInSilence()
    {
        await AskAsync(Connect([new("a", "Host key verification failed."), new("b", "well")]));

        Assert.Contains("host key of a", _warnings.ToString());
    }

    private HttpMessageInvoker Connect(List<Endpoint> managers) => new(new SshFailover(managers, _warnings, _time));

    private async Task<string?> AskAsync(HttpMessageInvoker client)
    {
        var call = client.SendAsync(new HttpRequestMessage(), TestContext.Current.CancellationToken);
        while (!call.IsCompleted)
        {
            _time.Advance(SshFailover.AttemptDelay);
            await Task.Yield();
        }

        return (await call).ReasonPhrase;
    }

    private sealed class Endpoint(string name, string state) : ISshManager
    {
        public string Name => name;

        public string State { get; set; } = state;

        public Task ConnectAsync(bool mayPrompt) => State switch
        {
            "dead" => new TaskCompletionSource().Task,
            "password" when !mayPrompt => throw new HttpRequestException("Permission denied (password)."),
            "well" or "leaderless" or "password" => Task.CompletedTask,
            _ => throw new HttpRequestException(State),
        };

        public Task<bool> HasLeaderAsync() => Task.FromResult(State != "leaderless");

        public async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken stop)
        {
            await ConnectAsync(mayPrompt: true);
            return new HttpResponseMessage { ReasonPhrase = name };
        }
    }
}
