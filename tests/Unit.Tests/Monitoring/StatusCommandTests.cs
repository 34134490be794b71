using Grpc.Core;
using SwarmOrleans.Contracts;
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

    [Fact]
    public async Task UnknownStackOrAnOlderManager_IsAnError_NotACleanBill()
    {
        await FailsAsync("stack shopp has no services", "status", "--stack", "shopp");
        await FailsAsync("upgrade its swarmd", "status");
    }

    private sealed class Answer(ListProblemsResponse response) : Problems.ProblemsBase
    {
        public override Task<ListProblemsResponse> ListProblems(
            ListProblemsRequest request, ServerCallContext context) => Task.FromResult(response);
    }
}
