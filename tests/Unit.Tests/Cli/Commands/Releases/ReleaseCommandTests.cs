using SwarmOrleans.Cli.CommandTree;
using SwarmOrleans.Contracts;
using SwarmOrleans.Store;
using Order = SwarmOrleans.Contracts.UpdateConfig.Types.UpdateOrder;
using ReleaseOutcome = SwarmOrleans.Contracts.Release.Types.Outcome;

namespace SwarmOrleans.Tests.Unit.CommandLine;

/// <summary>The test ends each release in the leader's place.</summary>
public sealed class ReleaseCommandTests : ComposeTest
{
    private const string Route = "labels: {swarmorleans.route: 'shop.example:80'}";

    private string[] WaitingUp => [.. Up.Where(word => word != "--no-wait")];

    [Fact]
    public async Task Up_SucceedsWithItsRelease_AndOtherwiseNamesTheWayBack()
    {
        Services("web: {image: 'app:1', restart: always}");
        EndWhenRead(ReleaseOutcome.Succeeded);
        Says("Release 1 has succeeded.", await DoAsync(WaitingUp));
        Says("Release 1 is running.", LastError);

        Services("web: {image: 'app:2', restart: always}");
        EndWhenRead(ReleaseOutcome.Failed, "it crashes");
        Assert.EndsWith(
            "shop_web has failed: it crashes\n"
                + "To go back to release 1, run \"swarmctl compose -p shop rollback 1\".\n"
                + "Error: release 2 has failed: 1 of 1 services of stack shop have failed: shop_web",
            await RunAsync("", SwarmctlCommand.Failure, WaitingUp),
            StringComparison.Ordinal);
    }

    [Fact]
    public void Rollback_NamesWhatGoesBackWithIt_AndWhatStays()
    {
        var release = new Release
        {
            Services =
            {
                new ReleasedService { Name = "shop_db", StaysBecause = "it is stopped" },
                new ReleasedService { Name = "shop_web", Outcome = ReleaseOutcome.RolledBack },
                new ReleasedService { Name = "shop_jobs", Outcome = ReleaseOutcome.RolledBack, FollowsRollback = true },
            },
        };
        Assert.Equal(
            ["shop_db is not rolled back: it is stopped.", "shop_jobs was rolled back with the release."],
            SwarmOrleans.Cli.Commands.Releases.ReleaseTexts.OfRollback(release));
    }

    [Fact]
    public async Task HistoryAndRollback_NeedNoFiles()
    {
        Services("web: {image: 'app:1', restart: always, environment: {KEY: first}}");
        await DoAsync([.. Up, "-m", "good \u202e one"]);
        await EndAsync(ReleaseOutcome.Succeeded, "");
        Services("web: {image: 'app:2', restart: always, environment: {KEY: second}}");
        await DoAsync(Up);
        await EndAsync(ReleaseOutcome.Failed, "it crashes");

        var plan = await RunAsync("", 2, ["compose", "-p", "shop", "rollback", "--dry-run"]);
        Says("Would roll back to release 1.\nWould change service shop_web\n", plan);
        Says("  task.container.env: ~ KEY\n", plan);
        Assert.Equal("app:2", TaskOf("web").Container.Image);

        EndWhenRead(ReleaseOutcome.Succeeded);
        Says("Release 3 has succeeded.", await DoAsync("stack", "rollback", "shop", "-m", "undo"));
        Assert.Equal("app:1", TaskOf("web").Container.Image);

        var rows = (await DoAsync("compose", "-p", "shop", "history")).Split('\n');
        Assert.Matches(@"^1 +2030-01-01T00:00:00Z .*succeeded +web .*good \\u202e one$", rows[2]);
        Assert.Matches("^2 .* failed +web .* it crashes$", rows[3]);
        Assert.EndsWith("(rollback to 1) undo", rows[4], StringComparison.Ordinal);
        Assert.Equal("1\n2\n3", await DoAsync("stack", "history", "shop", "-q"));
        Says("\"rollbackTo\": \"1\"", await DoAsync("stack", "history", "shop", "--output", "json"));
    }

    [Fact]
    public async Task Message_ThatIsNotStored_IsAWarning()
    {
        Services("web: {image: app, restart: always}");
        await DoAsync(Up);
        await EndAsync(ReleaseOutcome.Succeeded, "");
        await DoAsync([.. Up, "-m", "again"]);
        Says("Warning: --message was not stored: this command has made no release", LastError);
    }

    [Fact]
    public async Task ExplicitUpdateSettings_AreToldFromAbsentOnes()
    {
        var node = World.Store.Current.Find<Node>("node1")!.Clone();
        node.Description.NetworkOffer = new NetworkOffer();
        await World.CommitAsync(new StoreTransaction().Update(node));
        await World.CreateIngressAsync();
        Services($"web: {{image: app, deploy: {{{Route}, update_config: {{failure_action: pause}}}}}}");
        await DoAsync(Up);
        var update = Stored("web").Spec.Update;
        Assert.Equal(new UpdateDefaults { Order = true, Monitor = true }, update.Defaults);
        Assert.Equal((Order.StartFirst, UpdateConfig.Types.FailureAction.Pause), (update.Order, update.FailureAction));

        Services($"web: {{image: app, deploy: {{{Route}, update_config: {{order: stop-first}}}}}}");
        await DoAsync(Up);
        Assert.Equal(Order.StopFirst, Stored("web").Spec.Update.Order);
    }

    [Theory]
    [InlineData("RELEASE: releases are numbered from 1", "stack rollback shop 0")]
    [InlineData("--detach cannot be combined with --wait-timeout", "stack rollback shop -d --wait-timeout 5")]
    [InlineData("--message: must be one line", "stack rollback shop -m one\ntwo")]
    [InlineData("stack shop is not deployed", "stack history shop")]
    [InlineData("--show-values: needs --dry-run", "service update web --show-values")]
    public Task BadInput_IsRefused(string message, string line) => FailsAsync(message, line.Split(' '));

    private void EndWhenRead(ReleaseOutcome outcome, string reason = "") =>
        BeforeCall = method => method == "GetRelease" ? EndAsync(outcome, reason) : Task.CompletedTask;

    private Task EndAsync(ReleaseOutcome outcome, string reason)
    {
        var release = World.Store.Current.ReleasesOf("shop")[^1].Clone();
        release.Outcome = outcome;
        release.Reason = reason;
        release.Services[0].Outcome = outcome;
        release.Services[0].Reason = reason;
        return World.CommitAsync(new StoreTransaction().Update(release));
    }
}
