using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Testing;
using Outcome = SwarmOrleans.Contracts.Release.Types.Outcome;
using Verdict = SwarmOrleans.Contracts.DataCheck.Types.Verdict;

namespace SwarmOrleans.Tests.Unit.Admitting;

/// <summary>A rollback keeps a service on its data, and starts no older program on what a newer one wrote.</summary>
public sealed class DataRollbackTests : DataTest
{
    private const string Postgres = "/var/lib/postgresql/data";
    private const string MySql = "volumes: ['data:/var/lib/mysql']";
    private const string RollsBack = "deploy: {update_config: {failure_action: rollback}}";

    [Theory]
    [Covers("VOL-32")]
    [InlineData("compose -p shop rollback --detach", "init: true")]
    [InlineData("compose -p shop rollback --detach", "volumes: ['next:/data']")]
    [InlineData("service rollback shop_db", "init: true")]
    public async Task Rollback_KeepsThePresentMount(string command, string earlier)
    {
        await UpAsync(earlier);
        Image = "good:2";
        await StartWithRowAsync(Named);

        await CtlAsync(command);
        await PassAsync(SettleSeconds);

        Assert.Equal(("good:1", Row), (Swarm.Images("db"), Read()));
    }

    [Theory]
    [InlineData("compose -p shop rollback --detach")]
    [InlineData("service rollback shop_db")]
    public async Task Rollback_KeepsThePresentDataDirectory(string command)
    {
        Image = "postgres:17";
        await UpAsync($"volumes: ['data:{Postgres}'], environment: [A=old]");
        await StartWithRowAsync($"volumes: ['data:{Postgres}'], environment: [A=new, PGDATA={Postgres}/db]", Postgres);

        await CtlAsync(command);
        await PassAsync(SettleSeconds);

        Assert.Equal(["A=old", $"PGDATA={Postgres}/db"], Serving.Spec.Container.Env);
    }

    [Theory]
    [InlineData("crash2:2", true, "shop_next", "/data/db")]
    [InlineData("crash2:2", false, "shop_data", "/data")]
    [InlineData("missing:2", false, "shop_data", "/data")]
    public async Task AutomaticRollback_KeepsTheMountAndDirectory_ThatTheFailedVersionHasWritten(
        string image, bool writes, string volume, string directory)
    {
        await UpAsync($"{Named}, environment: [PGDATA=/data], {RollsBack}");
        Image = image;
        Disks.OnStart = writes ? task => Disks.Write(task, "/data/db/rows", Row) : _ => { };

        await UpAsync($"volumes: ['next:/data'], environment: [PGDATA=/data/db], {RollsBack}");

        var container = Serving.Spec.Container;
        Assert.Equal(("good:1", volume), (container.Image, Assert.Single(container.Mounts).Source));
        Assert.Equal([$"PGDATA={directory}"], container.Env);
    }

    [Theory]
    [InlineData($"{Named}, {Routed}", Verdict.Unchanged)]
    [InlineData($"{Named}, {RollsBack}", Verdict.Unchanged)]
    [InlineData($"volumes: ['data:/data:ro'], {RollsBack}", Verdict.Changed)]
    public async Task Crash_IsRolledBack_IfItHasChangedNoData(string keys, Verdict verdict)
    {
        await CrashAsync(keys, verdict);

        Assert.Equal((Outcome.RolledBack, "good:1"), (Last.Outcome, Swarm.Images("db")));
    }

    [Theory]
    [Covers("REL-30")]
    [InlineData(Routed)]
    [InlineData(RollsBack)]
    public async Task CrashOnChangedData_FailsTheRelease_WhichOffersTheRollbackAndTheRestore(string policy)
    {
        Create(new BackupTarget { Id = BackupTarget.RowId });

        await CrashAsync($"{Named}, {policy}", Verdict.Changed);

        Assert.Equal((Outcome.Failed, "crash2:2"), (Last.Outcome, Swarm.Service("db").Spec.Task.Container.Image));
        Assert.Matches("has changed the data.*swarmctl backup restore shop --only shop_db --before 2000-", Last.Reason);
        Assert.Contains("return to the earlier image and a backup", Status());
        await FollowAsync(Last.Reason, "stack rollback");
        Assert.Equal(("good:1", Row), (Swarm.Images("db"), Read()));
    }

    [Fact]
    public async Task OlderServer_IsRefusedByEveryCommand_UntilTheLabelNamesTheData()
    {
        Image = "mysql:8.0";
        await StartWithRowAsync(MySql, "/var/lib/mysql");
        Image = "mysql:8.4";
        await UpAsync(MySql);
        Image = "mysql:8.0";

        var error = await RefusalAsync(MySql);

        Assert.Contains("version 8.4 has written the data in shop_data, which version 8.0 cannot read", error);
        Assert.Contains("8.0 cannot read", (await RunAsync("compose -p shop rollback --detach")).Text);
        Assert.Contains("8.0 cannot read", (await RunAsync("service rollback shop_db")).Text);
        await ComposeAsync("down");
        Assert.Contains("mount another volume, and load a dump", (await TryUpAsync(MySql)).Text);

        await UpAsync($"{MySql}, {Leaving("shop_data")}");
        Assert.Equal("mysql:8.0", Swarm.Images("db"));
        Image = "mysql:8.0.40";
        await UpAsync(MySql);
    }

    [Fact]
    public async Task OlderServer_StartsOnAnotherVolume()
    {
        Image = "mysql:8.4";
        await StartWithRowAsync(MySql, "/var/lib/mysql");
        Image = "mysql:8.0";

        await UpAsync($"volumes: ['next:/var/lib/mysql'], {Leaving("shop_data")}");

        Assert.Equal(("mysql:8.0", ""), (Swarm.Images("db"), Read("/var/lib/mysql")));
    }

    [Fact]
    public async Task StoppedServer_IsRolledBack_AndStaysStoppedForTheRestore()
    {
        Image = "mysql:8.0";
        await StartWithRowAsync(MySql, "/var/lib/mysql");
        Image = "mysql:8.4";
        await UpAsync(MySql);
        var error = (await RunAsync("compose -p shop rollback --detach")).Text;

        await Releases.ProjectCommands.StopAsync(Swarm, "db");
        Assert.Contains("\"swarmctl service stop shop_db\", then \"swarmctl stack rollback shop 1\"", error);
        await CtlAsync("stack rollback shop --detach");

        Assert.Equal("mysql:8.0", Swarm.Service("db").Spec.Task.Container.Image);
        Assert.True(Swarm.Service("db").IsStopped());
    }

    private async Task CrashAsync(string keys, Verdict verdict)
    {
        await StartWithRowAsync(keys);
        Image = "crash2:2";
        Disks.Verdict = verdict;
        await UpAsync(keys);
        await UntilAsync("the release ends", () => Last.Outcome != Outcome.Running);
    }
}
