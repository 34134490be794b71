using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Admission;
using SwarmOrleans.Control.Proposals;
using SwarmOrleans.Store;
using SwarmOrleans.Testing;

namespace SwarmOrleans.Tests.Unit.Admitting;

/// <summary>
/// Every situation runs through every front end, as the harmful change and as its harmless neighbour. A front end has
/// the row's outcome unless the row states another, with the reason.
/// </summary>
public sealed partial class SituationTableTests : FrontEndTest
{
    private const string Volume = "volumes: ['data:/data']";
    private const string Migrated = "swarmorleans.depends-on: 'shop_migrate:completed'";
    private const string SwarmKitRules = "the Docker API keeps SwarmKit's rules";
    private const string NoIntent = "a request without an intent is not refused for this";

    private static Difference NoField => new(FrontEnd.Console, null, "the console cannot edit this setting");

    private static Dictionary<string, Row> Table =>
        field ??= new([.. RolloutRows, .. SettingRows, .. DataRows, .. CommandRows]);

    private static Dictionary<string, Row> RolloutRows => new()
    {
        ["paused node"] = new(t => t.PausedNodeAsync(), "good:1, said, listed", "good:2"),
        ["constraint"] = new(t => t.ConstraintAsync(), "a, said, listed", "b", NoField),
        ["volume elsewhere"] = new(t => t.VolumeElsewhereAsync(), "a, said, listed", "b", NoField),
        ["memory"] = new(t => t.MemoryAsync(), "600, said, listed", "900", NoField),
        ["rollback without a node"] = new(t => t.RollbackWithoutNodeAsync(), "good:2, said, listed", "good:1"),
        ["replica without a node"] = new(t => t.ReplicaWithoutNodeAsync(), "good:2, said", "good:2 good:2"),
        ["scaling a paused rollout"] = new(
            t => t.ScalingAsync(),
            "3 good, said",
            "5 good",
            new Difference(FrontEnd.DockerApi, "2 good", SwarmKitRules)),
        ["failed previous revision"] = new(
            t => t.FailedRevisionAsync(),
            "good:1",
            "good:2",
            new Difference(FrontEnd.DockerApi, "missing:2", SwarmKitRules)),
        ["rollback to a removed node"] = new(t => t.RemovedNodeAsync(), "good:1 on a, said", "good:1 on b"),
        ["volume left behind"] = new(t => t.LeftVolumeAsync(), "removed, listed", "removed"),
        ["service that leaves its stack"] = new(t => t.LeftStackAsync(), "none, said, listed", "shop")
        {
            Fronts = [FrontEnd.Service],
        },
        ["build overtaken by an update"] = new(t => t.OvertakenAsync(new() { Image = "good:4" }), "good:4", "good:3"),
        ["build overtaken by a rollback"] = new(t => t.OvertakenAsync(new() { RollsBack = true }), "good:1", "good:3"),
        ["build overtaken by a removal"] = new(t => t.OvertakenAsync(new() { Removes = true }), "removed", "good:3"),
        ["held update"] = new(
            t => t.HeldUpdateAsync(),
            "good:1, refused, said",
            "good:2",
            new(FrontEnd.Compose, "good:2", "the file asks for both, the old migration and the new service"),
            new(FrontEnd.Stack, "good:2", "the file asks for both, the old migration and the new service"),
            new(FrontEnd.DockerApi, "good:2, said", NoIntent),
            new(FrontEnd.Sdk, "good:2, said", NoIntent)),
        ["running migration"] = new(
            t => t.RunningMigrationAsync(),
            "no wait, said",
            "no wait",
            new Difference(FrontEnd.Compose, "waited", "only its requests say that the client can wait")),
    };

    private bool _isHarmful;

    public static TheoryData<string, FrontEnd, bool> Cells =>
    [
        .. from row in Table.Index()
           from front in FrontsOf(row.Item.Value, row.Index)
           from isHarmful in (bool[])[true, false]
           select (row.Item.Key, front, isHarmful),
    ];

    private string Node => string.Join(' ', Swarm.Serving("web").Select(task => task.NodeId));

    [Theory]
    [MemberData(nameof(Cells))]
    [Covers("ADM-1", "ADM-2", "ADM-3", "ADM-4", "ADM-5", "UPD-21", "UPD-22")]
    public async Task Situation_HasItsOutcome(string situation, FrontEnd front, bool isHarmful)
    {
        var row = Table[situation];
        var difference = row.Differences.SingleOrDefault(other => other.Front == front);
        Assert.NotEqual("", difference?.Reason);
        Front = front;
        ComparesDryRuns = true;
        _isHarmful = isHarmful;

        var outcome = await row.RunAsync(this);

        if (difference is { Outcome: null })
        {
            Assert.Contains("refused", outcome, StringComparison.Ordinal);
        }
        else
        {
            Assert.Equal(isHarmful ? difference?.Outcome ?? row.Harmful : row.Harmless, outcome);
        }
    }

    [Fact]
    public async Task EveryRule_ActsInARow()
    {
        var idle = ServiceAdmission.Rules.ToHashSet();
        ServiceAdmission.Observer.Value = (rule, proposal, admitted) =>
        {
            // A rule that throws has acted too.
            var wasIdle = idle.Remove(rule);
            var before = wasIdle ? EffectsOf(proposal, admitted) : "";
            rule(proposal, admitted);
            if (wasIdle && EffectsOf(proposal, admitted) == before)
            {
                idle.Add(rule);
            }
        };

        // Each row's first front end, then the service commands, then the rest, until all rules have acted.
        var cells = Table.Values.SelectMany(row => row.Fronts.Select((front, round) => (row, front, round)));
        var ordered = cells.OrderBy(cell => cell.round > 0).ThenBy(cell => cell.front != FrontEnd.Service);
        foreach (var (row, front, _) in ordered.TakeWhile(_ => idle.Count > 0))
        {
            await using var test = new SituationTableTests { Front = front, _isHarmful = true };
            await row.RunAsync(test);
        }

        var names = idle.Select(rule => $"{rule.Method.DeclaringType!.Name}.{rule.Method.Name}");
        Assert.True(idle.Count == 0, $"these rules act in no row: {string.Join(", ", names)}");
    }

    // The whole table takes minutes. Without FULL_DEPTH, the rows take turns among the front ends.
    private static IEnumerable<FrontEnd> FrontsOf(Row row, int index) =>
        Environment.GetEnvironmentVariable("FULL_DEPTH") == "1"
            ? row.Fronts
            : row.Differences.Select(other => other.Front)
                .Intersect(row.Fronts)
                .Union([row.Fronts[index % row.Fronts.Length]]);

    private static string EffectsOf(Proposal proposal, Admitted admitted) =>
        $"{admitted.Warnings.Count} {admitted.Transaction.Count} {string.Concat(proposal.Services)}";

    // The state, whether the front end has said the words, and whether status lists the kind of problem.
    private string Outcome(string state, Answer answer, string words, string kind = "") => state
        + (answer.IsAccepted ? "" : ", refused")
        + (answer.Text.Contains(words, StringComparison.Ordinal) ? ", said" : "")
        + (Find(kind) is null ? "" : ", listed");

    private string Blocked(string state, Answer answer) => Outcome(state, answer, "keeps its old", "update-blocked");

    private void PauseIfHarmful(string node) => Change<Node>(
        node, paused => paused.Spec.Availability = _isHarmful ? NodeSpec.Types.Availability.Pause : default);

    private async Task<string> PausedNodeAsync()
    {
        await DeployAsync(new Edit { Keys = Volume });
        AddNode("b");
        PauseIfHarmful("a");
        var answer = await ChangeAsync(new() { Image = "good:2" });
        return Blocked(Swarm.Images("web"), answer);
    }

    private async Task<string> ConstraintAsync()
    {
        await DeployAsync(new Edit());
        AddNode(_isHarmful ? "c" : "b");
        var answer = await ChangeAsync(new() { Constraint = "node.hostname==b" });
        return Blocked(Node, answer);
    }

    private async Task<string> VolumeElsewhereAsync()
    {
        await DeployAsync(new Edit { Keys = Volume, Policy = _isHarmful ? "require" : "none" });
        AddNode("b");
        var answer = await ChangeAsync(new() { Constraint = "node.hostname==b" });
        return Blocked(Node, answer);
    }

    private async Task<string> MemoryAsync()
    {
        await DeployAsync(new Edit { Megabytes = 600 });
        var answer = await ChangeAsync(new() { Megabytes = _isHarmful ? 2000 : 900 });
        return Blocked($"{Swarm.Serving("web").Single().Spec.Resources.Reservations.MemoryBytes >> 20}", answer);
    }

    private async Task<string> ReplicaWithoutNodeAsync()
    {
        AddNode("b");
        await DeployAsync(new Edit { Replicas = 2, Megabytes = 600 });
        SetState("b", _isHarmful ? NodeStatus.Types.State.Down : NodeStatus.Types.State.Ready);
        await PassAsync(5);
        var answer = await ChangeAsync(new() { Image = "good:2" });
        return Outcome(Swarm.Images("web"), answer, "will be down until a new task is ready: 1 of 2 replicas has no");
    }

    private async Task MoveFromBToAAsync()
    {
        AddNode("b");
        await DeployAsync(new Edit { Constraint = "node.id==b" });
        await DeployAsync(new Edit { Constraint = "node.id==a", Image = "good:2" });
    }

    private async Task<string> RollbackWithoutNodeAsync()
    {
        await MoveFromBToAAsync();
        PauseIfHarmful("b");
        var answer = await ChangeAsync(new() { RollsBack = true });
        return Blocked(Swarm.Images("web"), answer);
    }

    private async Task<string> RemovedNodeAsync()
    {
        await MoveFromBToAAsync();
        if (_isHarmful)
        {
            Commit(new StoreTransaction().Remove<Node>("b"));
        }

        var answer = await ChangeAsync(new() { RollsBack = true });
        return Outcome($"{Swarm.Images("web")} on {Node}", answer, "now pinned to a");
    }

    private async Task<string> ScalingAsync()
    {
        await DeployAsync(new Edit { Replicas = 4 });
        await DeployAsync(new Edit { Image = _isHarmful ? "missing:2" : "good:2" });
        var answer = await ChangeAsync(new() { Replicas = 5 });

        // "compose scale" waits for the added task, and so fails if that does.
        var isStored = Swarm.Service("web").Spec.Replicated.Replicas == 5;
        return Outcome($"{Swarm.Serving("web").Count} good", answer with { IsAccepted = isStored }, "stays paused");
    }

    private async Task<string> FailedRevisionAsync()
    {
        await DeployThreeVersionsAsync();
        Assert.True((await ChangeAsync(new() { RollsBack = true })).IsAccepted);
        return Swarm.Service("web").Spec.Task.Container.Image;
    }

    private async Task<string> LeftVolumeAsync()
    {
        await DeployAsync(new Edit { Keys = Volume }, new Edit("other") { Keys = _isHarmful ? "" : Volume });
        Create(new VolumeCopy { Id = VolumeCopy.IdOf("a", "shop_data"), NodeId = "a", Volume = "shop_data" });
        var answer = await ChangeAsync(new() { Removes = true });
        var state = Swarm.Service("web") is null ? "removed" : "kept";
        return Outcome(state, answer, "shop_data", "volume-left");
    }

    private async Task<string> LeftStackAsync()
    {
        await DeployAsync(new Edit());
        var answer = await PlanAndRunAsync($"service update shop_web {(_isHarmful ? "--label" : "--label-add")} a=b");
        await PassAsync(SettleSeconds);
        var labels = Swarm.Service("web").Spec.Annotations.Labels;
        var stack = labels.GetValueOrDefault("com.docker.stack.namespace", "none");
        return Outcome(stack, answer, "no longer belongs to stack shop", "label-dropped");
    }

    // Its neighbour begins after the same change. Only scaling overtakes that one.
    private async Task<string> OvertakenAsync(Edit later)
    {
        await DeployAsync(new Edit(), new Edit("other"));
        await DeployAsync(new Edit { Image = "good:2" });
        if (_isHarmful)
        {
            DuringBuild = async () => Assert.True((await ChangeAsync(later)).IsAccepted);
        }
        else
        {
            await ChangeAsync(later);
            DuringBuild = () => CtlAsync("service scale shop_other=2");
        }

        var slow = await DeployAsync(new Edit { Image = "good:3" });
        Assert.Equal(_isHarmful, !slow.IsAccepted);
        Assert.Equal(_isHarmful, slow.Text.Contains("superseded", StringComparison.Ordinal));
        return Swarm.Service("web") is null ? "removed" : Swarm.Images("web");
    }

    private async Task<string> HeldUpdateAsync()
    {
        await DeployAsync(new Edit("migrate") { Image = "done:1" }, new Edit { Label = Migrated });
        await DeployAsync(new Edit("migrate") { Image = "crash1:2" }, new Edit { Image = "good:2" });
        var answer = await ChangeAsync(new("migrate") { Image = _isHarmful ? "done:1" : "done:3" });
        return Outcome(Swarm.Images("web"), answer, "would start without it");
    }

    private async Task<string> RunningMigrationAsync()
    {
        var first = new Edit("migrate") { Image = _isHarmful ? "crash70:1" : "done:1" };
        await DeployAsync(first, new Edit { Label = Migrated });
        var answer = await ChangeAsync(new("migrate") { Image = "done:2" });
        var hasWaited = answer.Text.Contains("Waiting for the running migration", StringComparison.Ordinal);
        return Outcome(hasWaited ? "waited" : "no wait", answer, "interrupts the running migration");
    }

    private sealed record Row(
        Func<SituationTableTests, Task<string>> RunAsync,
        string Harmful,
        string Harmless,
        params Difference[] Differences)
    {
        /// <summary>All, unless the others have no such command.</summary>
        public FrontEnd[] Fronts { get; init; } = Enum.GetValues<FrontEnd>();
    }

    // Without an outcome, the front end cannot make the change.
    private sealed record Difference(FrontEnd Front, string? Outcome, string Reason);
}
