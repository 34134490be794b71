using System.CommandLine;
using SwarmOrleans.Contracts;
using SwarmOrleans.Daemon;

namespace SwarmOrleans.Tests.Unit.CommandLine;

/// <summary>An invalid command line gets one line, and runs nothing.</summary>
public sealed class UsageErrorTests : CommandLineTest
{
    [Theory]
    [InlineData("servce ls", "unknown command \"servce\" for \"swarmctl\"; did you mean \"service\"?")]
    [InlineData("service craete --name a", "unknown command \"craete\" for \"swarmctl service\"; did you mean \"create\"?")]
    [InlineData("frobnicate", "unknown command \"frobnicate\" for \"swarmctl\"; see 'swarmctl --help'")]
    [InlineData("service create --replcas 3 nginx", "did you mean \"--replicas\"?")]
    [InlineData("service ls --ouptut=json", "unknown flag \"--ouptut\" for \"swarmctl service ls\"; did you mean \"--output\"?")]
    [InlineData("service ls --output x", "--output: \"x\" must be one of table, json")]
    [InlineData("--socket s --version", "--version")]
    [InlineData("top", "use \"swarmctl compose top\"")]
    [InlineData("compose stats", "use \"swarmctl stats\"")]
    [InlineData("compose events", "use \"swarmctl events --stack NAME\"")]
    [InlineData("compose kill", "see 'swarmctl compose --help'")]
    [InlineData("compose stopp", "see 'swarmctl compose --help'")]
    [InlineData("service top", "see 'swarmctl service --help'")]
    [InlineData("down", "see 'swarmctl compose --help'")]
    [InlineData("logs web", "use \"swarmctl compose logs\"")]
    [InlineData("up -d", "use \"swarmctl compose up\"")]
    [InlineData("service logs -n 3 web", "--tail 3")]
    [InlineData("service logs -n3 web", "--tail 3")]
    [InlineData("compose -p a logs -fn 3", "--tail 3")]
    [InlineData("compose -p a logs -n=3", "--tail 3")]
    [InlineData("compose -p a restart --rolling -t 1", "cannot be combined")]
    [InlineData("events --kind exit,crash", "--kind: \"crash\" must be one of exit, oom")]
    [InlineData("events --since 25:00", "time of day")]
    [InlineData("service create --memory-swappiness 101 x", "from 0 to 100")]
    [InlineData("cluster ls extra", "unexpected argument \"extra\"")]
    [InlineData("service update", "missing argument SERVICE")]
    [InlineData("secret", "\"swarmctl secret\" needs a command: ")]
    public async Task Swarmctl_PrintsOneLine(string line, string message)
    {
        await FailsAsync(message, line.Split(' '));
        Assert.Single(LastError.TrimEnd().Split('\n'));
    }

    [Fact]
    public async Task MistypedFlag_RemovesNothing_ButFlagsAfterTheImageAreArguments()
    {
        var id = await DoAsync("service", "create", "--name", "web", "nginx", "--verbose");
        await FailsAsync("unknown flag", "service", "rm", "--dry-rnu", "web");
        var service = World.Store.Current.Find<Service>(id)!;
        Assert.Equal((false, "--verbose"), (service.PendingDelete, Assert.Single(service.Spec.Task.Container.Args)));
    }

    [Theory]
    [InlineData("jion", "did you mean \"join\"?")]
    [InlineData("leve", "see 'swarmd --help'")]
    [InlineData("--join-tokn secret", "did you mean \"--join-token\"?")]
    [InlineData("--data-path-port 80", "1024")]
    [InlineData("--data-path-port many", "--data-path-port")]
    [InlineData("--election-timeout soon", "--election-timeout")]
    public async Task Swarmd_PrintsOneLine(string line, string message)
    {
        using var error = new StringWriter();
        Assert.Equal(1, await NodeCommand.Create((_, _, _) => Task.FromResult(0)).InvokeAsync(line.Split(' '), new InvocationConfiguration { Error = error }));
        Assert.Contains(message, Assert.Single(error.ToString().TrimEnd().Split('\n')), StringComparison.Ordinal);
    }
}
