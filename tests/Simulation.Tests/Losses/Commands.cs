using System.Globalization;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Store;
using SwarmOrleans.Tests.Simulation.Guarding;
using SwarmOrleans.Tests.Simulation.Restores;

namespace SwarmOrleans.Tests.Simulation.Losses;

/// <summary>Sends the requests of swarmctl's command lines, and waits for their end without clients.</summary>
internal sealed class Commands(Project project)
{
    private Shop Shop => project.Shop;

    /// <summary>The rows as a dry run of "backup restore" shows them.</summary>
    public Task<List<VolumeRestore>> PlanAsync(string line)
    {
        var request = RequestOf(new Words(line));
        request.DryRun = true;
        return Shop.BeginAsync(request);
    }

    /// <summary>Returns the rows of a restore or an undo as they were shown first; none for other lines.</summary>
    public async Task<List<VolumeRestore>> RunAsync(string line)
    {
        var words = new Words(line);
        project.Database.HasClients = false;
        try
        {
            return words.Command switch
            {
                "backup restore" => await RestoreAsync(line),
                "backup undo" => await FinishAsync(await UndoAsync(words)),
                "volume restore" => await FinishAsync(await RestoreVolumeAsync(words)),
                _ => await ChooseCopyAsync(words),
            };
        }
        finally
        {
            project.Database.HasClients = true;
        }
    }

    private static StartRestoreRequest RequestOf(Words words) => new()
    {
        Project = words.Name,
        LostNodeId = words.Value("--lost-node"),
        Before = TimeOf(words),
        Snapshots = { words.Values("--backup") },
        Only = { words.Values("--only") },
        Newest = words.Has("--newest"),
        SkipsUnreadable = words.Has("--skip-unreadable"),
        SeparatesProjects = true,
    };

    private static Timestamp? TimeOf(Words words) => words.Has("--before")
        ? DateTimeOffset.Parse(words.Value("--before"), CultureInfo.InvariantCulture).ToTimestamp()
        : null;

    private async Task<List<VolumeRestore>> RestoreAsync(string line)
    {
        var shown = await PlanAsync(line);
        var request = RequestOf(new Words(line));
        request.Force = shown.Exists(row => row.Progress.ReplacesData);
        request.Snapshots.AddRange(shown.Select(row => row.Snapshot.Id));
        request.Before ??= shown.Max(row => row.Snapshot.Time);
        await FinishAsync(await Shop.BeginAsync(request));
        return shown;
    }

    private Task<List<VolumeRestore>> RestoreVolumeAsync(Words words)
    {
        var request = new RestoreFromBackupRequest
        {
            Volume = words.Name,
            Snapshot = words.Has("--from-backup") ? words.Value("--from-backup") : SnapshotChoice.Latest,
            Before = TimeOf(words),
            NodeId = words.Value("--node"),
            FromNodeId = words.Value("--from"),
            Force = words.Has("--force"),
        };
        return Shop.OrderAsync(request);
    }

    private Task<List<VolumeRestore>> UndoAsync(Words words)
    {
        var request = new NamedRestoreRequest { Name = words.Name, Only = { words.Values("--only") } };
        return Shop.OrderAsync(request);
    }

    private async Task<List<VolumeRestore>> ChooseCopyAsync(Words words)
    {
        var world = project.World;
        var nodeId = words.Value("--node");
        if (words.Command == "volume rm")
        {
            var request = new LocalVolumeRequest { Volume = words.Name, NodeId = nodeId };
            await new LocalVolumeCatalog(Shop.Get<ISwarmStore>(), world.LocalVolumes).RemoveAsync(request, default);
        }
        else
        {
            Assert.Equal("volume claim", words.Command);
            var volumes = new VolumeOperator(world, world.Group.Random);
            await volumes.ClaimAsync(words.Name, project.NodeOf(words.Name), nodeId);
        }

        await Shop.UntilAsync("the operation ends", () => Shop.View.LocalVolumes.ActiveOperations.Count == 0);
        return [];
    }

    private async Task<List<VolumeRestore>> FinishAsync(List<VolumeRestore> rows)
    {
        Assert.Equal("", (await Shop.EndOfAsync(rows[0]))[0].Error);
        await Shop.UntilAsync("it is cleaned up", () => RestoreFacts.GroupOf(Shop.View, rows[0]).TrueForAll(IsClean));
        return rows;

        static bool IsClean(VolumeRestore row) => row.Progress.IsStepDone;
    }

    private sealed class Words(string line)
    {
        private readonly string[] _words = line.Replace("swarmctl ", "", StringComparison.Ordinal).Split(' ');

        public string Command => $"{_words[0]} {_words[1]}";

        public string Name => _words[2].StartsWith('-') ? "" : _words[2];

        public bool Has(string flag) => _words.Contains(flag);

        public string Value(string flag) => Values(flag).FirstOrDefault("");

        public IEnumerable<string> Values(string flag) => _words.Skip(1).Where((_, index) => _words[index] == flag);
    }
}
