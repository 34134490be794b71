using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Silo.OffsiteBackups;
using SwarmOrleans.Store;
using SwarmOrleans.Tests.Unit.Silo.LocalVolumes;
using Mark = SwarmOrleans.Contracts.VolumeCopy.Types.Mark;
using Severity = SwarmOrleans.Contracts.Problem.Types.Severity;
using Stage = SwarmOrleans.Contracts.VolumeRestore.Types.Stage;
using Step = SwarmOrleans.Contracts.RestoreProgress.Types.Step;

namespace SwarmOrleans.Tests.Unit.Remedies;

/// <summary>Service db runs on node a, where its volume data was restored a week ago.</summary>
public sealed class RestoreRemedyTests : RemedyTest, IRestoreAgents
{
    private readonly List<string> _commands = [];

    Task<RestoreReply> IRestoreAgents.RunAsync(
        string nodeId, RestoreCommand command, CancellationToken cancellationToken)
    {
        _commands.Add($"{nodeId} {command.Verb} {command.AsideName}");
        return Task.FromResult(new RestoreReply());
    }

    [Fact]
    public async Task SetAside_IsAdviceAfterAWeek_AndEndsWithItsDeletion()
    {
        await StartAsync(new RestoreProgress { AsideName = "data-aside", AsidePath = "/aside" });
        await WithVolumes!.ReportAsync("a", "data", "data-aside");
        Assert.Empty(RestoreProblems.Of(View, Now.AddMinutes(-1)));

        Assert.Equal(Severity.Advice, (await RemedyAsync("delete it")).Severity);
        Assert.Equal(["a Discard data-aside"], _commands);
    }

    [Theory]
    [InlineData("b")]
    [InlineData("c")]
    public async Task Restore_OffersTheCopyOfTheLostNode_BeforeOneThatAMoveHasLeft(string lost)
    {
        await StartAsync(new RestoreProgress { IsSourceLost = true, HasSwitched = true, NewerCopyIds = { "b", "c" } });
        Change<VolumeRestore>("restore", row => row.SourceNodeId = lost);
        foreach (var node in new[] { "b", "c" })
        {
            var copy = new VolumeCopy { Id = $"{node}/data", NodeId = node, Volume = "data", Mark = Mark.Stale };
            Create(new VolumeCopy(copy) { Identity = new CopyIdentity { Id = node } });
        }

        Assert.Contains($"and {lost} has since returned", Assert.Single(RestoreProblems.Of(View, Now)).Cause);

        await RemedyAsync("use that copy", choice: 1);
        Assert.Equal(lost, WithVolumes!.NodesOf("db"));
        Assert.Empty(RestoreProblems.Of(View, Now));
    }

    [Theory]
    [InlineData(1, "use that copy", "b")]
    [InlineData(2, "delete it", "a")]
    public async Task Restore_WhoseLostNodeReturns_EndsWithEitherCopy(int choice, string text, string node)
    {
        await StartAsync(new RestoreProgress { IsSourceLost = true, HasSwitched = true, NewerCopyIds = { "lost" } });
        Change<VolumeRestore>("restore", row => row.SourceNodeId = "b");
        var identity = new CopyIdentity { Id = "lost" };
        Create(new VolumeCopy { Id = "b/data", NodeId = "b", Volume = "data", Mark = Mark.Stale, Identity = identity });

        await RemedyAsync(text, choice: choice);
        Assert.Equal(node, WithVolumes!.NodesOf("db"));
    }

    [Fact]
    public async Task Restore_WhoseCopyIsInUse_DeletesAnOtherWithLessFirst()
    {
        await StartWithReturnedCopyAsync("a");

        var remedies = Assert.Single(RestoreProblems.Of(View, Now)).Remedies.ToList();

        Assert.StartsWith("copy the files", remedies[0].Text, StringComparison.Ordinal);
        Assert.Equal(3, remedies.Count);
        await RemedyAsync("delete it", choice: 1);
    }

    [Fact]
    public async Task Restore_UndoneTwice_AnnouncesTheLossOfOlderData()
    {
        await StartWithReturnedCopyAsync("a");
        Probed = () => RestoreProblems.Of(View, Now).Where(symptom => symptom.Severity == Severity.Warning);
        await RemedyAsync("use that copy", choice: 2);

        Assert.Contains("the older data that the last undo brought back", await CtlAsync("backup undo data"));
        Assert.Equal("a", WithVolumes!.NodesOf("db"));
    }

    [Theory]
    [InlineData("a", "down")]
    [InlineData("c", "down")]
    [InlineData("a", "removed")]
    [InlineData("a", "engine")]
    [InlineData("a", "missing")]
    [InlineData("a", "recreated")]
    [InlineData("a", "started empty")]
    public async Task Restore_WhileTheCurrentCopyIsAway_DeletesTheOtherLast(string restoredOn, string fault)
    {
        await StartWithReturnedCopyAsync(restoredOn);
        var empty = new CopyIdentity { Id = "empty" };
        var hung = new NodeCondition { Type = NodeCondition.Types.Type.EngineUnresponsive };
        switch (fault)
        {
            case "down":
                SetState("a", NodeStatus.Types.State.Down);
                break;
            case "removed":
                Commit(new StoreTransaction().Remove(View.Find<Node>("a")!));
                break;
            case "engine":
                Change<Node>("a", node => node.Status.Conditions.Add(hung));
                break;
            case "missing":
                await WithVolumes!.ReportAsync("a");
                break;
            case "recreated":
                Change<VolumeCopy>("a/data", copy => copy.Identity = new CopyIdentity(empty) { Lineage = "lost" });
                break;
            default:
                Change<VolumeCopy>("a/data", copy => copy.Expected = copy.Identity = empty);
                break;
        }

        Assert.Collection(
            Assert.Single(RestoreProblems.Of(View, Now)).Remedies,
            remedy => Assert.Matches("^use that copy.*all else that this copy lacks", remedy.Text),
            remedy => Assert.Matches("^delete it.*may be the last copy", remedy.Text));

        // An undo reports the copy that it leaves, as advice.
        Probed = () => RestoreProblems.Of(View, Now).Where(symptom => symptom.Severity == Severity.Warning);
        await RemedyAsync("use that copy");
        Assert.Equal("b", View.LocalVolumes.ClaimsOf("data").Single().NodeId);
    }

    [Fact]
    public async Task Restore_UndoneAfterAnEmptyStart_DoesNotAdviseTheEmptyCopy()
    {
        await StartWithReturnedCopyAsync("a");
        Change<VolumeCopy>("a/data", copy => copy.Expected = copy.Identity = new CopyIdentity { Id = "empty" });
        Probed = () => RestoreProblems.Of(View, Now).Where(symptom => symptom.Severity == Severity.Warning);
        await RemedyAsync("use that copy");

        Assert.Collection(
            Assert.Single(RestoreProblems.Of(View, Now)).Remedies,
            remedy => Assert.StartsWith("copy the files", remedy.Text, StringComparison.Ordinal),
            remedy => Assert.Matches("^delete it.*written only on a", remedy.Text),
            remedy => Assert.StartsWith("use that copy", remedy.Text, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(1, "use that copy", "b")]
    [InlineData(2, "delete it on b", "a")]
    public async Task Restore_WhoseLostNodeReturnsWithABindMount_ListsIt(int choice, string text, string node)
    {
        await StartAsync(new RestoreProgress { IsSourceLost = true, HasSwitched = true }, "/files");
        Change<VolumeRestore>("restore", row => row.SourceNodeId = "b");
        Create(new VolumeCopy { Id = "b//files", NodeId = "b", Volume = "/files", Mark = Mark.Stale });
        Assert.Equal("a=Claimed b=Stale", WithVolumes!.Copies("/files"));

        // After an undo, the restored directory is the one that is left behind, as advice.
        Probed = () => RestoreProblems.Of(View, Now).Where(symptom => symptom.Severity == Severity.Warning);
        await RemedyAsync(text, choice: choice);
        Assert.Equal(node, WithVolumes.NodesOf("db"));
    }

    [Theory]
    [InlineData(1, "use that copy", "b")]
    [InlineData(2, "delete it on b", "a")]
    public async Task Restore_WhoseRemovedNodeJoinsAgain_ListsItsBindMount(int choice, string text, string node)
    {
        await StartAsync(new RestoreProgress { IsSourceLost = true, HasSwitched = true }, "/files");
        Change<VolumeRestore>("restore", row =>
        {
            row.SourceNodeId = "removed";
            row.Bind = new BindSource();
            row.Snapshot = new BackupSnapshot { Lineage = "files", Time = new Timestamp() };
        });
        await ReportPathsAsync("a", "files", inode: 1);

        // Neither another directory at that path, nor the restored one on a shared file system.
        await ReportPathsAsync("c", "other", inode: 3);
        await ReportPathsAsync("c", "files", inode: 1);
        await ReportPathsAsync("b", "files", inode: 2);
        Assert.Equal("a=Claimed b=Stale", WithVolumes!.Copies("/files"));

        await RemedyAsync(text, choice: choice);
        await ReportPathsAsync("b", "files", inode: 2);
        Assert.Equal(node, WithVolumes.NodesOf("db"));
        Assert.Empty(RestoreProblems.Of(View, Now));
    }

    [Fact]
    public async Task Restore_WhoseServiceIsPinnedSince_OffersNoCommandThatWouldStopIt()
    {
        await StartAsync(new RestoreProgress { IsSourceLost = true, HasSwitched = true }, "/files");
        await WithVolumes!.UpdateAsync("db", spec => spec.Task.Placement.Constraints.Add("node.id==a"));
        Change<VolumeRestore>("restore", row => row.SourceNodeId = "b");
        Change<VolumeRestore>("restore", row => row.Progress.UserIds.Add(WithVolumes.Service("db").Id));
        Change<VolumeRestore>("restore", row => row.ClaimIds.Add(View.LocalVolumes.ClaimsOf("/files").Single().Id));
        Create(new VolumeCopy { Id = "b//files", NodeId = "b", Volume = "/files", Mark = Mark.Stale });

        var problem = await RemedyAsync("copy the files", () => CtlAsync("volume release /files --node b"));

        Assert.StartsWith("let its services run on b", problem.Remedies[1].Text);
        Assert.StartsWith("swarmctl volume release", Assert.Single(problem.Remedies.SelectMany(r => r.Commands)));
    }

    private async Task StartWithReturnedCopyAsync(string restoredOn)
    {
        await StartAsync(new RestoreProgress { IsSourceLost = true, HasSwitched = true, NewerCopyIds = { "lost" } });
        Change<VolumeRestore>("restore", row =>
        {
            row.SourceNodeId = "b";
            row.TargetNodeId = restoredOn;
            row.ClaimIds.Add(View.LocalVolumes.ClaimsOf("data").Single().Id);
            row.Snapshot = new BackupSnapshot { Time = Now.AddDays(-8).ToTimestamp(), Lineage = "lost" };
        });
        var copy = new VolumeCopy { Id = "b/data", NodeId = "b", Volume = "data", Mark = Mark.Stale };
        Create(new VolumeCopy(copy) { Identity = new CopyIdentity { Id = "lost" } });
        var restored = new CopyIdentity { Id = "restored", Lineage = "lost" };
        Change<VolumeCopy>("a/data", current => current.Expected = current.Identity = restored);
    }

    private async Task ReportPathsAsync(string node, string lineage, ulong inode)
    {
        var inventory = new VolumeInventory();
        foreach (var path in (await WithVolumes!.Catalog.ReportAsync(node, inventory, default)).WatchedPaths)
        {
            inventory.Sources[path] = new() { Path = path, MountPoint = "/", Lineage = lineage, Inode = inode };
        }

        await WithVolumes.Catalog.ReportAsync(node, inventory, default);
    }

    private async Task StartAsync(RestoreProgress progress, string volume = "data")
    {
        WithVolumes = new ClaimWorld();
        await WithVolumes.ReportAsync("a", "data");
        await WithVolumes.DeployAsync(ClaimWorld.Spec("db", volume));
        progress.GroupId = "restore";
        progress.Step = Step.Ended;
        progress.Content = RestoreContent.Restored;
        progress.EndedAt = Now.AddDays(-7).ToTimestamp();
        Create(new VolumeRestore
        {
            Id = progress.GroupId,
            Volume = volume,
            TargetNodeId = "a",
            Stage = Stage.Done,
            Progress = progress,
        });
        var writes = new RestoreWrites(Store, this, Swarm.Time);
        var silent = new SilentNodes(Store, WithVolumes, Swarm.Time);
        var machines = new MachineProbes(streams: null!, Swarm.Time);
        var inquiry = new RestoreInquiry(catalogs: null!, WithVolumes, backups: null!, this, machines, silent);
        var planner = new RestorePlanner(Store, inquiry, writes, new RandomIdSource(new Random(3)), Swarm.Time);
        MoreServices.Add(new RestoreService(Store, planner, writes, machines));
        Probed = () => RestoreProblems.Of(View, Now);
        EachSecond = StepAsync;
    }

    private Task StepAsync()
    {
        if (View.All<VolumeRestore>().FirstOrDefault(RestoreFacts.IsInProgress) is { } row
            && RestoreSteps.Next(View, row, TimeSpan.Zero, WithVolumes!.Now) is { } write)
        {
            Commit(write);
        }

        foreach (var claim in View.LocalVolumes.ActiveOperations.Where(operation => operation.RestoreId.Length == 0))
        {
            Commit(OperationWrites.Complete(View, claim));
            Change<VolumeOperation>(claim.Id, operation => operation.Phase = VolumeOperation.Types.Phase.Done);
        }

        return Task.CompletedTask;
    }
}
