using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd.ApplicationCampaign;

/// <summary>Breaks each promise to a team, and requires that its checker notices.</summary>
[Trait(Tier.Trait, Tier.Extended)]
[Collection(typeof(Exclusive))]
public sealed class PlantedTeamFaultTests : LabTest
{
    [Fact]
    public async Task EachChecker_NoticesItsFault()
    {
        await StartAsync(Team.LabOptions, [.. Team.Tools]);
        var history = new History(Path.Combine(Lab.LogDirectory, "campaign.log"));
        using var campaign = new CampaignRun(Lab, history);
        var team = campaign.Team!;

        await campaign.WithClientsAsync(async () =>
        {
            await team.Crashes.InjectAsync();
            await team.Crashes.AreInTheTimelineAsync();
            await team.PreviewCheck.RunAsync();
            Assert.Empty(history.Violations);
            history.TimeoutSeconds = 15;

            // The swarm records nothing about a container that is no task.
            await Hosts[^1].Engine.DockerAsync("run", "-d", "--name", "foreign", "base", "sh", "-c", Crashes.Program);
            await team.Crashes.InjectAsync("foreign");
            await team.Crashes.AreInTheTimelineAsync();
            Assert.True(HasNoticed("lacks the exits with status 11"));

            // The colleague's login may do what that of CI may not.
            await team.Colleague.RunAsync(PreviewCheck.Mistakes[0]);
            await team.PreviewCheck.RunAsync();
            Assert.True(HasNoticed("a preview has changed production"));

            await Wait.UntilAsync("the open route is noticed", async () =>
            {
                await team.Colleague.RunAsync("LOGIN= swarmctl compose -p pr-2 up");
                return HasNoticed("answers without credentials");
            });
        });

        bool HasNoticed(string text) => history.Violations.Any(found => found.Contains(text, StringComparison.Ordinal));
    }
}
