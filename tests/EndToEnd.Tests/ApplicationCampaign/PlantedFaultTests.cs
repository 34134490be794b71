using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd.ApplicationCampaign;

/// <summary>Breaks each promise behind the campaign's back, and requires that its checker notices.</summary>
[Trait(Tier.Trait, Tier.Extended)]
[Collection(typeof(Exclusive))]
public sealed class PlantedFaultTests : LabTest
{
    private static readonly Step Calm = Schedule.Parse("None").Single();

    [Fact]
    public async Task EachChecker_NoticesItsFault()
    {
        await StartAsync(CampaignRun.LabOptions, "restic");
        var history = new History(Path.Combine(Lab.LogDirectory, "campaign.log"));
        using var campaign = new CampaignRun(Lab, history);

        await campaign.WithClientsAsync(async () =>
        {
            await campaign.RunStepAsync(Schedule.Parse("Release").Single());
            await campaign.RunStepAsync(Schedule.Parse("Backup").Single());
            await campaign.BackupCheck.RunAsync();
            Assert.Empty(history.Violations);
            history.TimeoutSeconds = 15;

            await PlantAsync("acknowledged orders are lost", async () =>
            {
                await Swarm.CtlAsync("exec", "shop_db", "--", "psql", "-c", "delete from orders where id < 20");
                await campaign.RunStepAsync(Calm);
            });
            await PlantAsync("acknowledged uploads are lost", async () =>
            {
                await Swarm.CtlAsync("exec", "shop_files", "--", "sh", "-c", "rm /uploads/*.txt");
                await campaign.RunStepAsync(Calm);
            });
            await PlantAsync("orders from before its time", async () =>
            {
                await campaign.RunStepAsync(Schedule.Parse("Backup").Single());
                await campaign.BackupCheck.RunAsync();
            });
            await PlantAsync("it does not restore", async () =>
            {
                await Client.ShellAsync($"find {campaign.Backups.Target}/volumes/*/data -type f -size +64k -delete");
                await campaign.BackupCheck.RunAsync();
            });
            await PlantAsync("has 2 writers", async () =>
            {
                var host = await campaign.FindDatabaseAsync();
                await host.Engine.DockerAsync("run", "--rm", "-v", $"{Project.Volume}:/data", "base", "sleep", "3");
            });
            await PlantAsync("the swarm lists every container", async () =>
            {
                await Hosts[0].Engine.DockerAsync("create", "base", "true");
                await campaign.Checks.NoContainerIsLeftAsync();
            });
            await PlantAsync("serves alone", async () =>
            {
                await Swarm.CtlAsync("service", "rollback", "shop_web", "--detach=false");
                await campaign.RunStepAsync(Calm);
            });
            await PlantAsync("the scheduled job runs", async () =>
            {
                await Swarm.CtlAsync("service", "rm", "shop_report");
                await campaign.Checks.JobRunsAfterAsync(TimeProvider.System.GetUtcNow().AddSeconds(5));
            });
            await PlantAsync("names no cause", async () =>
            {
                // A service that was stopped on purpose is no problem.
                history.TimeoutSeconds = 140;
                await Swarm.CtlAsync("compose", "-p", Project.Name, "stop", "web");
                await campaign.RunStepAsync(Calm);
            });
            Assert.Contains("the site returns by itself", history.Violations.Last(), StringComparison.Ordinal);
        });

        async Task PlantAsync(string violation, Func<Task> fault)
        {
            var known = history.Violations.Count;
            await fault();
            Assert.Contains(history.Violations.Skip(known), text => text.Contains(violation, StringComparison.Ordinal));
        }
    }
}
