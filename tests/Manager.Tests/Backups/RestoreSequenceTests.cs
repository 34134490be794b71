using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Store;
using SwarmOrleans.Tests.Unit.Silo.LocalVolumes;

namespace SwarmOrleans.Tests.Unit.Silo.OffsiteBackups;

/// <summary>Plans restores of the projects shop and staging. Each volume has one backup (BAK-134, BAK-136).</summary>
public sealed class RestoreSequenceTests : IRestoreInquiry
{
    private readonly ClaimWorld _world = new();
    private readonly List<string> _asked = [];
    private readonly ProbeMachineResponse _probe = new();
    private Timestamp _backupTime = new();
    private string _unreadable = "";

    public RestoreSequenceTests() => _world.Commit(new StoreTransaction().Create(
        new BackupTarget { Id = BackupTarget.RowId, Settings = new BackupSettings { BindMounts = true } }));

    [Fact]
    public async Task EachFact_IsAskedForOnce()
    {
        await DeployAsync(Spec("shop", "db", "shop_db"), Spec("shop", "app", "shop_files"));

        await PlanAsync(new StartRestoreRequest { Project = "shop" });

        Assert.Equal(["backups", "backups", "volumes"], _asked.Select(key => key.Split(' ')[0]));
    }

    [Fact]
    public async Task UnreadableRepository_RefusesOnlyItsOwnProject()
    {
        await DeployAsync(Spec("shop", "db", "shop_db"), Spec("staging", "db", "staging_db"));
        await _world.SetNodeAsync("a", NodeStatus.Types.State.Down);
        _unreadable = "staging_db";

        var plan = await PlanAsync(new StartRestoreRequest { LostNodeId = "a", SeparatesProjects = true });

        Assert.Equal("project shop", Assert.Single(plan.Accepted).Title);
        Assert.Equal("no answer", Assert.Single(plan.Refused).Cause.Message);
    }

    [Fact]
    public async Task LostNode_IsRefused_WhileItsMachineAnswers()
    {
        await DeployAsync(Spec("shop", "db", "shop_db"));
        await _world.SetNodeAsync("a", NodeStatus.Types.State.Down);
        _probe.ReachedBy.Add("b");

        var refusal = await Assert.ThrowsAsync<UseCaseException>(() => PlanAsync(new() { LostNodeId = "a" }));

        Assert.Matches("^a is DOWN, but its machine still answers b.*power it off$", refusal.Message);
    }

    [Theory]
    [InlineData("PUBLIC_URL=https://shop.example", false)]
    [InlineData("DATABASE_URL=postgres://app:new@db", true)]
    public async Task Passwords_AreWarnedOf_OnlyIfTheProjectHasOthersSinceTheBackup(string variable, bool warns)
    {
        var database = Spec("shop", "db", "shop_db");
        database.Task.Container.Image = "postgres";
        database.Task.Container.Env.Add("POSTGRES_PASSWORD=old");
        database.Task.Container.Mounts[0].Target = "/var/lib/postgresql/data";
        await DeployAsync(database, Spec("shop", "app", ""));
        await _world.UpdateAsync("shop_app", spec => spec.Task.Container.Env.Add(variable));

        var restore = (await PlanAsync(new StartRestoreRequest { Project = "shop" })).OnlyRestore();

        Assert.Equal(warns, restore.Warnings.Any(warning => warning.Kind == RestoreWarningKind.OtherPasswords));
    }

    [Fact]
    public async Task Copy_MatchesByServiceAndPath_AndLeavesWhatTheOriginalUsesOrLacks()
    {
        var optedOut = Spec("staging", "db", "/staging/data");
        optedOut.Annotations.Labels[BackupNames.ModeLabel] = "off";
        await DeployAsync(
            Spec("shop", "db", "shop_db"),
            Spec("shop", "app", "shared"),
            optedOut,
            Spec("staging", "app", "shared"),
            Spec("staging", "mail", "staging_mail"));

        var restore = (await PlanAsync(new() { Project = "staging", BackupOf = "shop" })).OnlyRestore();

        var row = Assert.Single(restore.Rows);
        Assert.Equal(("/staging/data", "shop_db", "shop_db.1"), (row.Volume, row.Snapshot.Id, row.Progress.CopyOf));
        Assert.Equal(
            [
                "volume shared stays as it is: shop_app, outside the project, uses it too",
                "volume staging_mail stays as it is: project shop has no such mount",
            ],
            row.Plan.Warnings);
    }

    [Theory]
    [InlineData(1ul, true)]
    [InlineData(0ul, false)]
    public async Task Copy_RunsItsMigrationAgain_IfItsDatabaseRuns(ulong replicas, bool runs)
    {
        var migration = Spec("staging", "migrate", "");
        migration.Task.Restart = new RestartPolicy { Condition = RestartPolicy.Types.RestartCondition.None };
        migration.DependsOn.Add(new ServiceDependency { Service = "staging_db" });
        var app = Spec("staging", "app", "");
        var completed = ServiceDependency.Types.Condition.Completed;
        app.DependsOn.Add(new ServiceDependency { Service = "staging_migrate", Condition = completed });
        _world.Completes = task => task.ServiceAnnotations.Name == "staging_migrate";
        await DeployAsync(Spec("shop", "db", "shop_db"), Spec("staging", "db", "staging_db"), migration, app);
        await _world.UpdateAsync("staging_db", spec => spec.Replicated.Replicas = replicas);

        var restore = (await PlanAsync(new() { Project = "staging", BackupOf = "shop" })).OnlyRestore();

        var entry = RestoreScope.Of(_world.View, [.. restore.Rows], _world.Now).Single(each => each.IsMigration);
        Assert.Equal((true, runs), (entry.IsUndone, entry.RunsAgain));
    }

    [Theory]
    [InlineData("staging", "also specify PROJECT")]
    [InlineData("absent", "project absent is not deployed")]
    [InlineData("shop", "would get the passwords of shop")]
    public async Task Copy_IsRefusedWithItsCause(string original, string cause)
    {
        var database = Spec("staging", "db", "staging_db");
        database.Task.Container.Image = "mongo";
        database.Task.Container.Env.Add("MONGO_INITDB_ROOT_PASSWORD=own");
        await DeployAsync(Spec("shop", "db", "shop_db"), database);

        var refusal = await Assert.ThrowsAsync<UseCaseException>(
            () => PlanAsync(new StartRestoreRequest { Project = "staging", BackupOf = original }));

        Assert.Contains(cause, refusal.Message);
    }

    Task IRestoreInquiry.AwaitNodesAsync(IEnumerable<string> nodeIds, CancellationToken cancellationToken) =>
        Task.CompletedTask;

    Task<object> IRestoreInquiry.AnswerAsync(StoreView view, Question question, CancellationToken cancellationToken)
    {
        _asked.Add(question.Key);
        return Task.FromResult<object>(question switch
        {
            BackupsQuestion { Row: var row } => CatalogOf(row),
            MachineQuestion => _probe,
            _ => new NodeVolumes { FreeBytes = 1L << 40 },
        });
    }

    private static ServiceSpec Spec(string project, string name, string mounts)
    {
        var spec = BoundProject.Spec($"{project}_{name}", mounts);
        spec.Annotations.Labels["com.docker.stack.namespace"] = project;
        return spec;
    }

    private VolumeCatalog CatalogOf(VolumeRestore row)
    {
        var name = row.Progress.BackupOf;
        if (name == _unreadable)
        {
            throw new IOException("no answer");
        }

        var owner = BackupUnits.OwnerOf(_world.View.LocalVolumes.ClaimsOf(name).First());
        var backup = new BackupSnapshot { Id = name, Owner = owner, Time = _backupTime, SizeBytes = 1 };
        return new VolumeCatalog(row, new BackupCatalog(name, [backup]));
    }

    private async Task DeployAsync(params ServiceSpec[] specs)
    {
        await _world.ChangeNodeAsync("a", node => ProtocolLevels.Advertise(node.Description, allowsExec: true));
        await _world.DeployAsync(specs);
        _world.Pass(TimeSpan.FromMinutes(1));
        _backupTime = _world.Now.ToTimestamp();
        _world.Pass(TimeSpan.FromMinutes(1));
    }

    private Task<OrderPlan> PlanAsync(StartRestoreRequest request)
    {
        request.DryRun = true;
        var ids = new RandomIdSource(new Random(2));
        return new RestorePlanner(_world.Store, this, writes: null!, ids, TimeProvider.System)
            .PlanAsync(request, CancellationToken.None);
    }
}
