using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Nodes;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Tests.Simulation.Checkers;
using SwarmOrleans.Tests.Simulation.Continuous;
using SwarmOrleans.Tests.Simulation.Restores;
using SwarmOrleans.Tests.Simulation.Scenarios;
using SwarmOrleans.Tests.Simulation.World;
using Severity = SwarmOrleans.Contracts.Problem.Types.Severity;

namespace SwarmOrleans.Tests.Simulation.Losses;

/// <summary>
/// An operator's eight steps on a <see cref="Project"/>, and then the loss of the database's machine. Nothing is
/// missing beyond the loss that was announced, and no backup would have lost less (BAK-120, BAK-121).
/// </summary>
internal sealed class LossCampaign(Project project, int seed)
{
    private const int Steps = 8;

    private readonly Random _random = new(seed);
    private readonly List<string> _log = [];
    private readonly List<DateTimeOffset> _mistakes = [];

    // For each restore and undo, what its volumes had before it.
    private readonly Dictionary<string, Dictionary<string, HashSet<Item>>> _former = [];

    // What "backup ls" had promised when the database's machine died, and the node that the promise relied on.
    private (DateTimeOffset Time, string ReceiverId)? _promise;

    private Database Database => project.Database;

    private SimWorld World => project.World;

    private List<string> Dead => [.. World.Agents.Values.Where(agent => !agent.IsUp).Select(agent => agent.NodeId)];

    private List<string> Lost => [.. Project.Volumes.Where(volume => Dead.Contains(project.NodeOf(volume)))];

    public static Outcome Run(int seed)
    {
        LossCampaign? campaign = null;
        try
        {
            return Project.Run(Start, isTogether: seed % 2 == 0, seed);
        }
        catch (Exception e) when (campaign is not null)
        {
            var text = e is ViolationException ? e.Message : e.ToString();
            throw new ViolationException(nameof(LossCampaign), $"\n  {string.Join("\n  ", campaign._log)}\n{text}");
        }

        Task Start(Project project)
        {
            campaign = new LossCampaign(project, seed);
            return campaign.RunAsync();
        }
    }

    private async Task RunAsync()
    {
        // Its model of the past knows only the restores of one database.
        Database.IsAudited = false;
        Func<Task<bool>>[] steps =
        [
            WriteAsync, MakeMistakeAsync, RestoreAsync, RestoreAsync, RestoreAsync, UndoAsync, ReleaseAsync,
            UpgradeAsync, LoseAnyAsync, LoseAnyAsync, ReturnAsync, RollBackAsync, FillTargetAsync, FollowRemedyAsync,
        ];
        for (var done = 0; done < Steps;)
        {
            if (await steps[_random.Next(steps.Length)]())
            {
                done++;
                await World.PauseAsync(_random.GetItems([2, 10, 40], 1)[0]);
            }
        }

        if (!Lost.Contains(Project.Db) && Dead.Count < 2)
        {
            await LoseAsync(Database.Server);
        }

        foreach (var nodeId in Lost.Select(project.NodeOf).Distinct().ToList())
        {
            await RunAsync($"backup restore --lost-node {nodeId}");
        }
    }

    private void Log(string text) => _log.Add($"{Database.Now:HH:mm:ss} {text}");

    private async Task<bool> WriteAsync()
    {
        Log("writes");
        await World.PauseAsync(_random.Next(30, 330));
        return true;
    }

    private Task<bool> MakeMistakeAsync()
    {
        if (Database.IsServing)
        {
            Log("a mistake");
            _mistakes.Add(Database.Now);
            Database.Commit();
        }

        return Task.FromResult(Database.IsServing);
    }

    private async Task<bool> RestoreAsync()
    {
        var time = _mistakes.Count > 0 ? _mistakes[_random.Next(_mistakes.Count)] : Database.Now.AddSeconds(-15);
        var volume = Project.Volumes[_random.Next(Project.Volumes.Count)];
        string[] forms =
        [
            "backup restore shop",
            "backup restore shop --newest",
            $"backup restore shop --before {time:O}",
            $"backup restore shop --before {time:O} --only db",
            $"volume restore {volume} --from-backup latest --force",
            $"volume restore db --before {time:O} --force",
        ];
        if (Lost is [var lost, ..])
        {
            var target = World.Agents.Keys.Except(Dead).Last();
            forms =
            [
                .. forms[..3],
                $"backup restore --lost-node {project.NodeOf(lost)}",
                $"backup restore shop --only {lost}",
                $"volume restore {lost} --from-backup latest --node {target} --force",
            ];
        }

        var line = forms[_random.Next(forms.Length)];
        await RunAsync(line, line.Contains("--before") ? time : null);
        return true;
    }

    private async Task<bool> UndoAsync()
    {
        if (_former.Count > 0)
        {
            await RunAsync("backup undo shop");
        }

        return _former.Count > 0;
    }

    private async Task<bool> ReleaseAsync()
    {
        if (Lost.Count > 0 || !Database.IsServing)
        {
            return false;
        }

        Log("a release with a migration");
        await project.ReleaseAsync();
        return true;
    }

    private async Task<bool> UpgradeAsync()
    {
        var server = project.View.FindByName<Service>(Project.Db)!;
        if (Lost.Count > 0 || !Database.IsServing || server.Spec.Task.Container.Image == UpgradeFaults.NewImage)
        {
            return false;
        }

        Log("an upgrade");
        Database.HasClients = false;
        var oracle = new LossOracle(project);
        var request = new UpgradeDatabaseRequest { ServiceId = server.Id, Image = UpgradeFaults.NewImage };
        var rows = await project.Shop.OrderAsync(request);
        Assert.Equal("", (await project.Shop.EndOfAsync(rows[0]))[0].Error);
        oracle.Check("", [], limit: null);
        Remember(oracle);
        Database.HasClients = true;
        return true;
    }

    private async Task<bool> LoseAnyAsync()
    {
        var alive = World.Agents.Keys.Except(Dead).ToList();
        if (alive.Count <= 2)
        {
            return false;
        }

        var isOfServer = alive.Contains(Database.Server) && _random.Next(2) == 0;
        await LoseAsync(isOfServer ? Database.Server : alive[_random.Next(alive.Count)]);
        return true;
    }

    private async Task LoseAsync(string nodeId)
    {
        var point = Database.Point!;
        Log($"{nodeId} dies; the database is on {Database.Server}, its WAL on {Database.Row?.OpenChain()?.NodeId}");
        if (nodeId == Database.Server)
        {
            var time = point.IsStreaming ? Database.Now.AddSeconds(-1) : point.Time?.ToDateTimeOffset();
            _promise = time is null ? null : (time.Value, Database.Row!.Chains.LastOrDefault()?.NodeId ?? "");
        }

        await Database.Operator.LoseAsync(nodeId);
    }

    private async Task<bool> ReturnAsync()
    {
        if (Dead is not [var nodeId, ..])
        {
            return false;
        }

        Log($"{nodeId} returns");
        _promise = nodeId == Database.Server ? null : _promise;
        await project.Shop.ReturnAsync(nodeId);
        await World.PauseAsync(15);
        return true;
    }

    private async Task<bool> RollBackAsync()
    {
        if (!Database.IsServing)
        {
            return false;
        }

        Log("the database's disk is rolled back to a snapshot");
        var head = Database.Head!;
        var state = head.History().TakeWhile(entry => entry.Timeline == head.Timeline).Take(_random.Next(2, 60)).Last();
        Database.RollBack(state, commits: _random.Next(1, 20));
        await project.Shop.UntilAsync("it runs", () => Database.IsServing);

        // The managers notice that at their next comparison.
        await World.PauseAsync(25);
        return true;
    }

    private Task<bool> FillTargetAsync()
    {
        World.Target.IsFull = !World.Target.IsFull;
        Log(World.Target.IsFull ? "the target is full" : "the target has room");
        return Task.FromResult(true);
    }

    private async Task<bool> FollowRemedyAsync()
    {
        var view = project.View;
        var symptoms = view.All<Node>()
            .OrderBy(node => node.Id, StringComparer.Ordinal)
            .SelectMany(node => NodeProblems.Of(view, node, Database.Now).Symptoms)
            .Concat(RestoreProblems.Of(view, Database.Now))
            .OrderBy(symptom => symptom.Severity == Severity.Advice);
        var first = symptoms
            .Select(symptom => symptom.Remedies.FirstOrDefault(remedy => remedy.Commands.Count > 0))
            .FirstOrDefault(remedy => remedy is not null && remedy.Commands.All(IsAboutData));
        foreach (var line in first?.Commands ?? [])
        {
            Log($"the remedy: {first!.Text}");
            await RunAsync(line, isRemedy: true);
        }

        return first is not null;

        static bool IsAboutData(string line) => line.Split(' ')[1] is "backup" or "volume";
    }

    private async Task RunAsync(string line, DateTimeOffset? limit = null, bool isRemedy = false)
    {
        Log(line);
        Database.HasClients = false;
        await World.PauseAsync(1);
        var oracle = new LossOracle(project);
        var wasLost = Lost.Contains(Project.Db);
        List<VolumeRestore> shown;
        try
        {
            shown = await project.Commands.RunAsync(line);
        }
        catch (UseCaseException e)
        {
            await ResumeAsync(line, e.Message, isRemedy);
            return;
        }

        Log($"  {string.Join("; ", shown.Select(row => $"{row.Volume} {row.Snapshot?.Id} {row.Progress.Loss}"))}");
        Log($"  {string.Join("; ", shown.FirstOrDefault()?.Plan.Warnings ?? [])}");
        if (line.Contains("backup undo"))
        {
            CheckUndo(shown, oracle);
        }
        else if (!line.Contains("volume claim"))
        {
            oracle.Check(line, shown, limit);
        }

        if (wasLost && !Lost.Contains(Project.Db))
        {
            CheckPromise(line, oracle);
        }

        Remember(oracle);
    }

    // A refusal changes nothing, and the command that it offers works.
    private async Task ResumeAsync(string line, string refusal, bool isRemedy)
    {
        Log($"  refused: {refusal}");
        if (refusal.Contains("the last reachable point"))
        {
            await RunAsync(DatabaseOperator.CommandIn(refusal), isRemedy: true);
            return;
        }

        var isExpected = refusal.Contains("swarmctl service stop db")
            || (!isRemedy && (line.Contains("undo") || line.Contains("volume restore") || line.Contains("--before")));
        LossOracle.Require(isExpected, "that should not have been refused");
    }

    private void CheckUndo(List<VolumeRestore> rows, LossOracle oracle)
    {
        foreach (var volume in Project.Volumes)
        {
            var undone = project.View.Find<VolumeRestore>(rows.Find(r => r.Volume == volume)?.Progress.UndoesId ?? "");
            var expected = undone is null ? oracle.Before(volume) : _former[undone.GroupId()][volume];
            LossOracle.Require(project.ItemsOf(volume).SetEquals(expected), $"{volume} is not as it was");
        }
    }

    private void CheckPromise(string line, LossOracle oracle)
    {
        var isChosen = line.Contains("--before") || line.Contains("--backup ") || !line.Contains(" restore ");
        if (_promise is var (time, receiverId) && !isChosen && !Dead.Contains(receiverId))
        {
            var missing = oracle.Before(Project.Db).Except(project.ItemsOf(Project.Db)).Count(item => item.Time < time);
            LossOracle.Require(missing == 0, $"{missing} commits from before the promised {time:O} are lost");
        }

        _promise = null;
    }

    private void Remember(LossOracle oracle)
    {
        foreach (var row in project.View.All<VolumeRestore>())
        {
            _former.TryAdd(row.GroupId(), Project.Volumes.ToDictionary(volume => volume, oracle.Before));
        }
    }
}
