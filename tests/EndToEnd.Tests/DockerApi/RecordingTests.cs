using CliWrap;
using CliWrap.Buffered;
using SwarmOrleans.Lab.Engines;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>The first of the docker CLI's commands, beside what came of them on an engine; <c>recordings run</c> has all.</summary>
public sealed class RecordingTests
{
    [Fact]
    public async Task MakingAndJoiningASwarm_IsAsWithAnEngine()
    {
        var missing = new LabOptions().FindMissing(Registry.Program);
        Assert.SkipWhen(missing is not null, missing ?? "");
        var result = await Cli.Wrap(BuiltPrograms.Find("Recordings", "recordings"))
            .WithArguments(["run", "--client", Engine.Clients[0], "--until", "node-ls-filter"])
            .WithValidation(CommandResultValidation.None)
            .ExecuteBufferedAsync(TestContext.Current.CancellationToken);
        Assert.True(result.ExitCode == 0, result.StandardOutput + result.StandardError);
    }
}
