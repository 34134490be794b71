using System.Text.RegularExpressions;

namespace SwarmOrleans.Tests.Unit.House;

/// <summary>The folders of the manager stand in an order, and none uses one that comes after it.</summary>
public sealed partial class FolderOrderTests
{
    private static readonly string[] Order =
    [
        "Tracing", "Admission", "Serving", "Loops", "Rpc", "Features", "Restoring", "ClusterBackups", "History",
        "Reconciling", "Membership", "Group", "Stats", "Grains", "Keys", "Certificates", "Networking", "ClusterVolumes",
        "Autoscaling", "CanaryRollouts", "Dispatching", "TaskLogs", "Streams", "Exec", "Exporting",
        "LocalVolumes", "Ingress", "Images",
        "OffsiteBackups", "Managers", "Scheduling", "Planning", "Explaining", "Deploying", "Monitoring", "Notifying", "Diagnosing",
        "Auditing", "Users", "ControlApi", "Lifecycle", "Releasing", "Encrypting", "Hosting",
    ];

    [Fact]
    public void FoldersOfTheManager_UseThoseBeforeThem() => Faults.MustBeNone(RepositoryFiles.All
        .Where(path => path.StartsWith("Silo/", StringComparison.Ordinal) && path.EndsWith(".cs", StringComparison.Ordinal))
        .SelectMany(path => Against(path, RepositoryFiles.Read(path))));

    [Fact]
    public void FolderThatUsesALaterOne_IsAFault() => Assert.Equal(
        ["Silo/Keys/KeySource.cs: Keys uses Hosting, which comes after it"],
        Against("Silo/Keys/KeySource.cs", "using SwarmOrleans.Silo.Group;\nusing SwarmOrleans.Silo.Hosting;\nnamespace SwarmOrleans.Silo.Keys;"));

    [Fact]
    public void FileBesideTheFolders_UsesNoneOfThem() => Assert.Equal(
        ["Silo/ManagerOptions.cs: it is beside the folders and uses Tracing"],
        Against("Silo/ManagerOptions.cs", "using SwarmOrleans.Silo.Tracing;"));

    [Fact]
    public void FolderWithoutAPlace_IsAFault() => Assert.Equal(
        ["Silo/Reapers/Reaper.cs: Reapers has no place in the order"],
        Against("Silo/Reapers/Reaper.cs", "namespace SwarmOrleans.Silo.Reapers;"));

    private static IEnumerable<string> Against(string path, string text)
    {
        var used = Uses().Matches(text).Select(match => match.Groups[1].Value).Distinct();
        if (path.Split('/') is not [_, var folder, _, ..])
        {
            return used.Select(other => $"{path}: it is beside the folders and uses {other}");
        }

        var place = Array.IndexOf(Order, folder);
        return place < 0
            ? [$"{path}: {folder} has no place in the order"]
            : used.Where(other => Array.IndexOf(Order, other) > place).Select(other => $"{path}: {folder} uses {other}, which comes after it");
    }

    [GeneratedRegex(@"\bSwarmOrleans\.Silo\.([A-Z]\w*)(?=[.;])", RegexOptions.CultureInvariant)]
    private static partial Regex Uses();
}
