using System.Text.RegularExpressions;

namespace SwarmOrleans.Tests.Unit.House;

/// <summary>The folders of a project stand in an order, and none uses one that comes after it.</summary>
public sealed class FolderOrderTests
{
    private static readonly Dictionary<string, FolderOrder> Orders =
        ProjectLayout.All.ToDictionary(layout => layout.Root, layout => new FolderOrder(layout));

    [Fact]
    public void FoldersOfTheManager_UseThoseBeforeThem() => Faults.MustBeNone(FaultsIn("Silo"));

    [Theory]
    [InlineData("Core/Orchestration")]
    [InlineData("Core/Control")]
    [InlineData("Core/Control/Backups")]
    [InlineData("Agent")]
    [InlineData("Cli")]
    public void Folders_HaveTheirNamespace_AndUseThoseBeforeThem(string root) => Faults.MustBeNone(FaultsIn(root));

    [Fact]
    public void OnlyThePlan_ChoosesAmongBackups() => Faults.MustBeNone(
        from file in Orders["Core/Control"].Sources.Concat(Orders["Silo"].Sources)
        where !file.Key.StartsWith("Core/Control/Backups/Sources/", StringComparison.Ordinal)
        from match in Regex.Matches(file.Value, @"\b(RestoreCandidates|SnapshotChoices|new SnapshotChoice)\b")
        select $"{file.Key}: it uses {match.Value}, and not SourcePlans");

    [Fact]
    public void NoFeature_IsImportedGlobally() => Faults.MustBeNone(
        from path in RepositoryFiles.All
        where Path.GetExtension(path) is ".cs" or ".csproj" or ".props" or ".targets"
        from name in FolderOrder.GlobalUsingsIn(RepositoryFiles.Read(path))
        select $"{path}: it imports {name} globally");

    [Fact]
    public void ArchitecturePage_ListsTheFoldersInTheirOrder()
    {
        var rows = Regex.Matches(RepositoryFiles.Read("ARCHITECTURE.md"), @"(?m)^\| `([\w/]+)/` \|")
            .Select(match => match.Groups[1].Value)
            .ToList();

        Assert.Equal(ProjectLayout.Features, rows.Where(ProjectLayout.Features.Contains));
        foreach (var layout in ProjectLayout.All.Where(layout => layout.NamespacesFollowFolders))
        {
            var own = layout.Order.Where(folder => !ProjectLayout.Features.Contains(Path.GetFileName(folder)));
            Assert.Equal(
                own.Select(folder => $"{layout.Root}/{folder}"),
                rows.Where(row => ProjectLayout.All.LastOrDefault(other => IsIn(row, other)) == layout));
        }

        static bool IsIn(string row, ProjectLayout layout) =>
            row.StartsWith($"{layout.Root}/", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Core/Control", "Volumes", "Backups", "using SwarmOrleans.Control.Backups;")]
    [InlineData("Core/Control", "Volumes", "Backups", "using Later = SwarmOrleans.Control.Backups;")]
    [InlineData("Core/Control", "Volumes", "Backups", "using static SwarmOrleans.Control.Backups.BackupUnits;")]
    [InlineData("Core/Control", "Volumes", "Backups", "const string Word = Backups.SnapshotChoice.Latest;")]
    [InlineData("Core/Control/Backups", "Sources", "Restores", "RestoreGroups.Of(view, restore, now);")]
    [InlineData("Core/Orchestration", "Slots", "Releases", "Orchestration.Releases.ReleasePeers.Of(work);")]
    [InlineData("Agent", "TaskLogs", "Tasks", "global::SwarmOrleans.Agent.Tasks.Worker worker;")]
    [InlineData("Cli", "Commands/Exec", "Commands/Stacks", "new Stacks.ComposeRun(globals, project);")]
    public void PlantedCycle_IsAFault(string root, string folder, string later, string line)
    {
        var order = Orders[root];
        var file = order.Sources.First(file => file.Key.StartsWith($"{root}/{folder}/", StringComparison.Ordinal));

        Assert.Equal(
            [$"{file.Key}: {folder} uses {later}, which comes after it"],
            order.FaultsOf(file.Key, $"{line}\n{file.Value}"));
    }

    [Theory]
    [InlineData("namespace SwarmOrleans.Control;")]
    [InlineData("namespace SwarmOrleans.Control.Volumes;")]
    [InlineData("namespace SwarmOrleans.Control.Backups.Restores;")]
    [InlineData("internal sealed class Plan;")]
    public void NamespaceThatDiffersFromItsFeature_IsAFault(string text) => Assert.Equal(
        ["Core/Control/Backups/Restores/Plan.cs: its namespace must be SwarmOrleans.Control.Backups"],
        Orders["Core/Control"].FaultsOf("Core/Control/Backups/Restores/Plan.cs", text));

    [Theory]
    [InlineData("global using SwarmOrleans.Agent.Volumes;")]
    [InlineData("    <Using Include=\"SwarmOrleans.Agent.Volumes\" />")]
    public void GlobalUsing_IsFound(string text) =>
        Assert.Equal(["SwarmOrleans.Agent.Volumes"], FolderOrder.GlobalUsingsIn(text));

    [Fact]
    public void TypeInNoFolder_IsAFault() => Assert.Equal(
        ["Agent/Helpers.cs: it is in no folder"],
        Orders["Agent"].FaultsOf("Agent/Helpers.cs", "namespace SwarmOrleans.Agent;\ninternal static class Helpers;"));

    [Fact]
    public void FolderThatUsesALaterOne_IsAFault() => Assert.Equal(
        ["Silo/Clusters/Keys/KeySource.cs: Clusters uses Hosting, which comes after it"],
        Orders["Silo"].FaultsOf(
            "Silo/Clusters/Keys/KeySource.cs",
            "using SwarmOrleans.Silo.Group;\nusing SwarmOrleans.Silo.Hosting;\nnamespace SwarmOrleans.Silo.Keys;"));

    [Fact]
    public void LaterTypeOfTheSameNamespace_IsAFault() => Assert.Equal(
        ["Silo/Membership/Owner.cs: Membership uses Reconciling, which comes after it"],
        Orders["Silo"].FaultsOf("Silo/Membership/Owner.cs", "namespace SwarmOrleans.Silo.Reconciling;\nWaker waker;"));

    [Fact]
    public void FileBesideTheFolders_UsesNoneOfThem() => Assert.Equal(
        ["Silo/ManagerOptions.cs: it is beside the folders and uses Tracing"],
        Orders["Silo"].FaultsOf("Silo/ManagerOptions.cs", "using SwarmOrleans.Silo.Tracing;"));

    [Fact]
    public void FolderWithoutAPlace_IsAFault() => Assert.Equal(
        ["Silo/Reapers/Reaper.cs: Reapers has no place in the order"],
        Orders["Silo"].FaultsOf("Silo/Reapers/Reaper.cs", "namespace SwarmOrleans.Silo.Reapers;"));

    private static IEnumerable<string> FaultsIn(string root)
    {
        var order = Orders[root];
        Assert.NotEmpty(order.Sources);
        return order.Sources.SelectMany(file => order.FaultsOf(file.Key, file.Value));
    }
}
