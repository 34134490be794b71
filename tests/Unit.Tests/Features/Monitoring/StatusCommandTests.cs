using Grpc.Core;
using Grpc.Core.Interceptors;
using SwarmOrleans.Cli.Commands.Monitoring;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Contracts;
using SwarmOrleans.Testing;
using SwarmOrleans.Tests.Unit.CommandLine;
using Severity = SwarmOrleans.Contracts.Problem.Types.Severity;

namespace SwarmOrleans.Tests.Unit.Monitoring;

public sealed class StatusCommandTests : CommandLineTest
{
    [Theory]
    [InlineData(Severity.Advice, 0)]
    [InlineData(Severity.Warning, 1)]
    public async Task Status_FitsOneScreen_AndFailsForAProblemButNotForAdvice(Severity severity, int exitCode)
    {
        var problem = new Problem { Severity = severity, Object = new(), Since = new(), Cause = "one\ntwo\u001b[2J" };
        var response = new ListProblemsResponse { Summary = new(), Problems = { Enumerable.Repeat(problem, 30) } };
        OtherServices.Add(new Answer(response));

        var screen = await RunAsync("", exitCode, ["status"]);

        Assert.InRange(screen.Split('\n').Length, 1, 24);
        Assert.Contains("22 more", screen, StringComparison.Ordinal);
        Assert.DoesNotContain('\u001b', screen);
        Assert.Equal(exitCode == 0, screen.EndsWith("No problems found.", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("node-down", Severity.Warning, "A machine is dead")]
    [InlineData("release-failed", Severity.Warning, "A release has failed")]
    [InlineData("node-pressure", Severity.Critical, "The disk is full")]
    [InlineData("volume-fault", Severity.Critical, "Data was deleted")]
    [InlineData("route-failing", Severity.Critical, "The site is down")]
    public async Task Problem_LinksToItsSectionOfTheOnCallPage(string kind, Severity severity, string heading)
    {
        const string Page = "docs/operations/on-call.md";
        var problem = new Problem { Kind = kind, Severity = severity, Object = new(), Since = new() };
        problem.Id = $"{kind}/h1/diskpressure";
        OtherServices.Add(new Answer(new ListProblemsResponse { Problems = { problem } }));

        var screen = await RunAsync("", 1, ["status"]);

        Assert.EndsWith($"{Page}#{heading.Replace(' ', '-').ToLowerInvariant()}", screen, StringComparison.Ordinal);
        Assert.Contains($"## {heading}", File.ReadLines(Path.Combine(RepositoryRoot.Path, Page)));
    }

    [Fact]
    public async Task OutageThatIsNotListedYet_IsNamed_NotACleanBill()
    {
        var web = new ProblemObject { Type = ProblemObject.Types.Type.Service, Name = "web" };
        var outage = new Problem { Object = web, Cause = "port 80\nis closed" };
        OtherServices.Add(new Answer(new ListProblemsResponse { Pending = { outage, outage } }));

        var screen = await RunAsync("", 0, ["status"]);

        Assert.Equal(@"A problem if it lasts: service web: port 80\nis closed (and 1 more)", screen);
    }

    [Fact]
    public async Task SupportBundle_HasNoTaskError_OfAListedOrAPendingProblem()
    {
        var problem = new Problem { Cause = $"it is starting{ProblemTexts.TaskError}PASSWORD=hunter2" };
        var answer = new Answer(new ListProblemsResponse { Problems = { problem }, Pending = { problem.Clone() } });
        var client = new Problems.ProblemsClient(new LoopbackInvoker([answer]).Intercept(new TaskErrorRedactor()));

        var response = await client.ListProblemsAsync(new(), cancellationToken: TestContext.Current.CancellationToken);

        Assert.Equal("it is starting (error redacted)", Assert.Single(response.Problems).Cause);
        Assert.Equal("it is starting (error redacted)", Assert.Single(response.Pending).Cause);
    }

    [Fact]
    public async Task UnknownStack_IsAnError_NotACleanBill()
    {
        OtherServices.Add(new Answer(new ListProblemsResponse { Summary = new() }));
        await FailsAsync("stack shopp has no services", "status", "--stack", "shopp");
    }

    private sealed class Answer(ListProblemsResponse response) : Problems.ProblemsBase
    {
        public override Task<ListProblemsResponse> ListProblems(
            ListProblemsRequest request, ServerCallContext context) => Task.FromResult(response);
    }
}
