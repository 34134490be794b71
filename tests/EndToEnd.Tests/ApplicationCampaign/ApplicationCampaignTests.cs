using System.Globalization;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd.ApplicationCampaign;

/// <summary>
/// A project with a database on three hosts, under random commands and faults. CAMPAIGN_SEED chooses them, and
/// CAMPAIGN_MINUTES says for how long new ones begin. CAMPAIGN_FAULTS names the steps instead.
/// From two minutes on, a team works beside the operator.
/// </summary>
[Collection(typeof(Exclusive))]
public sealed class ApplicationCampaignTests : LabTest
{
    private const int DefaultSeed = 1;
    private const int DefaultMinutes = 1;
    private const int MinutesForLongFaults = 10;

    [Fact]
    public async Task Application_KeepsItsRows_AndReturnsByItself()
    {
        var seed = ReadSetting("CAMPAIGN_SEED", DefaultSeed);
        var minutes = ReadSetting("CAMPAIGN_MINUTES", DefaultMinutes);
        var duration = TimeSpan.FromMinutes(minutes);
        var steps = minutes >= MinutesForLongFaults ? Schedule.WithLongFaults(seed) : Schedule.From(seed);
        if (Environment.GetEnvironmentVariable("CAMPAIGN_FAULTS") is { Length: > 0 } faults)
        {
            steps = [.. Schedule.Parse(faults)];
            duration = TimeSpan.MaxValue;
        }

        var hasTeam = minutes > DefaultMinutes;
        await StartAsync(hasTeam ? Team.LabOptions : CampaignRun.LabOptions, hasTeam ? [.. Team.Tools] : ["restic"]);
        var history = new History(Path.Combine(Lab.LogDirectory, "campaign.log"));
        history.Note($"seed {seed}, {minutes} minutes");
        using var campaign = new CampaignRun(Lab, history);

        await campaign.RunAsync(steps, duration, minutes >= MinutesForLongFaults ? Schedule.RequiredSteps : 0);

        Assert.True(history.Violations.Count == 0, $"seed {seed}:\n{string.Join('\n', history.Violations)}");
    }

    private static int ReadSetting(string variable, int defaultValue)
    {
        if (Environment.GetEnvironmentVariable(variable) is not { Length: > 0 } text)
        {
            return defaultValue;
        }

        var isValid = int.TryParse(text, CultureInfo.InvariantCulture, out var value) && value > 0;
        Assert.True(isValid, $"{variable} must be a positive whole number, not '{text}'");
        return value;
    }
}
