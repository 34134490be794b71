using CliWrap;
using CliWrap.Buffered;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>A short run of the fault campaign; <c>campaign faults --minutes 60</c> is the long one.</summary>
[Collection(typeof(Exclusive))]
public sealed class FaultCampaignTests
{
    private const int NotPossibleHere = 2;

    [Fact]
    [Covers("TestRaftStress")]
    [Trait(Tier.Trait, Tier.Extended)]
    public Task RandomFaults_LoseNoAcknowledgedWrite_AndEveryAnswerWasRight() =>
        RunAsync("faults", "--minutes", "0.5", "--seed", "1");

    [Fact]
    [Covers("TestRaftWedgedManager")]
    [Trait(Tier.Trait, Tier.Extended)]
    public Task WhenTheLeadersDiskHangs_AnotherLeads() => RunAsync("hang");

    private static async Task RunAsync(params string[] arguments)
    {
        var result = await Cli.Wrap(BuiltPrograms.Find("Campaign", "campaign"))
            .WithArguments(arguments)
            .WithValidation(CommandResultValidation.None)
            .ExecuteBufferedAsync(TestContext.Current.CancellationToken);
        TestContext.Current.TestOutputHelper?.WriteLine(result.StandardOutput);
        if (result.ExitCode == NotPossibleHere)
        {
            Assert.Skip(result.StandardOutput);
        }

        Assert.True(result.ExitCode == 0, result.StandardOutput + result.StandardError);
    }
}
