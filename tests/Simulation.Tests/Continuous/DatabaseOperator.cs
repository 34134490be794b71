using System.Globalization;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Nodes;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Control.Services;
using SwarmOrleans.Control.Stacks;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Silo.OffsiteBackups;
using SwarmOrleans.Store;
using SwarmOrleans.Tests.Simulation.Guarding;
using SwarmOrleans.Tests.Simulation.Restores;
using SwarmOrleans.Tests.Simulation.World;

namespace SwarmOrleans.Tests.Simulation.Continuous;

/// <summary>The requests that swarmctl sends about a <see cref="Database"/>.</summary>
internal sealed class DatabaseOperator(Database database) : IMachineChecks
{
    private Shop Shop => database.Shop;

    private SimWorld World => database.World;

    private ISwarmStore Store => Shop.Get<ISwarmStore>();

    public static string CommandIn(string text) => text[text.LastIndexOf("swarmctl ", StringComparison.Ordinal)..];

    public static async Task<string> RefusalOfAsync(Task call)
    {
        await Task.WhenAny(call);
        Assert.True(call.IsFaulted, "it was not refused");
        Assert.True(BackupOutcome.IsExpected(call.Exception.InnerException!), call.Exception.ToString());
        return call.Exception.InnerException!.Message;
    }

    public async Task DeployAsync(int version = 1, string? label = null)
    {
        Shop.IsPinned = false;
        var spec = Shop.SpecsOf(version)[0];
        spec.Task.Container.Image = $"{Behaviour.Good}:{version}";
        spec.Task.Container.Args.Add("postgres");
        if (label is not null)
        {
            spec.Annotations.Labels[BackupNames.ContinuousLabel] = label;
        }

        var request = new DeployStackRequest { Name = Shop.Name, Services = { spec } };
        await new StackDeployments(Store, World.Ids, database.Postgres.Clock).DeployAsync(request, default);
        await Shop.UntilAsync(
            "it is released", () => Shop.View.ReleasesOf(Shop.Name)[^1].Outcome == Release.Types.Outcome.Succeeded);
    }

    public async Task EnableAsync(Action<BackupSettings> edit, string url = "/t")
    {
        var settings = new BackupSettings { Schedule = "0 3 * * *", KeepLast = 10, PauseLimit = new() { Seconds = 9 } };
        edit(settings);
        var request = new EnableBackupsRequest { Access = new() { Url = url }, Password = "p", Settings = settings };
        var writes = Shop.Get<BackupWrites>();
        await writes.EnableAsync(await writes.CheckAsync(request, default), default);
        await writes.RequestAsync([], default);
    }

    public async Task StopAsync()
    {
        var request = new ServiceCommandRequest { ServiceId = Shop.View.FindByName<Service>("db")!.Id };
        await new ServiceCommandWrites(Store).StoreAsync(ServiceCommand.Types.Action.Stop, request, default);
        await Shop.UntilAsync("it has stopped", () => !database.IsServing);
    }

    public async Task MoveAsync(string nodeId)
    {
        await new VolumeOperator(World, World.Group.Random).TryMoveAsync(SimPostgres.Volume, nodeId);
        await Shop.UntilAsync("the move ends", () => Shop.View.LocalVolumes.ActiveOperations.Count == 0);
    }

    public async Task LoseAsync(string nodeId)
    {
        database.PowerOff(nodeId);
        await Shop.LoseAsync(nodeId);
    }

    public Task RetireAsync(string nodeId) =>
        new Retirements(Store, World.Managers["m1"], Shop.Get<VolumeOperations>(), this, database.Postgres.Clock)
            .BeginAsync(new RetireNodeRequest { NodeId = nodeId }, default);

    public Task<MaintenancePlan> PlanReplacementAsync(string nodeId) =>
        new Replacements(Store, World.Managers["m1"], this).PlanAsync(nodeId, default);

    public Remedy RemedyForLossOf(string nodeId) =>
        NodeProblems.Of(Shop.View, Shop.View.Find<Node>(nodeId), database.Now)
            .Symptoms[0].Remedies.Single(remedy => remedy.Commands.Count > 0);

    /// <summary>A dry run of "swarmctl backup restore", and then a request for what it has shown.</summary>
    public async Task<VolumeRestore> BeginAsync(string command, Func<Task>? atPrompt = null)
    {
        var request = Parse(command);
        var shown = await Shop.BeginAsync(new StartRestoreRequest(request) { DryRun = true });
        if (atPrompt is not null)
        {
            await atPrompt();
        }

        request.Force = shown.Exists(row => row.Progress.ReplacesData);
        request.Snapshots.AddRange(shown.Select(row => row.Snapshot.Id));
        request.Before ??= shown.Max(row => row.Snapshot.Time);
        return (await Shop.BeginAsync(request))[0];
    }

    /// <summary>Runs that command without clients, and returns the last commit that the database then has.</summary>
    public async Task<WalEntry> RestoreAsync(string command, Func<Task>? atPrompt = null)
    {
        var row = await BeginAsync(command, atPrompt);
        var hadClients = database.HasClients;
        database.HasClients = false;
        Assert.Equal("", (await Shop.EndOfAsync(row))[0].Error);
        database.HasClients = hadClients;
        return database.Head!.LastCommit;
    }

    public Task<List<string>> FindDnsRecordsAsync(string nodeId, CancellationToken cancellationToken) =>
        Task.FromResult(new List<string>());

    public Task<string?> FindWitnessAsync(string nodeId, CancellationToken cancellationToken) =>
        Task.FromResult<string?>(null);

    private static StartRestoreRequest Parse(string command)
    {
        var request = new StartRestoreRequest { SeparatesProjects = true };
        var words = new Queue<string>(command.Split("backup restore ")[1].Split(' '));
        while (words.TryDequeue(out var word))
        {
            switch (word)
            {
                case "--lost-node":
                    request.LostNodeId = words.Dequeue();
                    break;
                case "--before":
                    request.Before = DateTimeOffset.Parse(words.Dequeue(), CultureInfo.InvariantCulture).ToTimestamp();
                    break;
                case "--backup":
                    request.Snapshots.Add(words.Dequeue());
                    break;
                case "--newest":
                    request.Newest = true;
                    break;
                default:
                    Assert.Equal(Shop.Name, word);
                    request.Project = word;
                    break;
            }
        }

        return request;
    }
}
