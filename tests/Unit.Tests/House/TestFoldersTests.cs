namespace SwarmOrleans.Tests.Unit.House;

/// <summary>Unit tests of a project are in the folders that their subjects are in.</summary>
public sealed class TestFoldersTests
{
    private const string Tests = "tests/Unit.Tests/";

    [Fact]
    public void EveryFolder_HasItsSubjects() => Faults.MustBeNone(WithoutSubjects([.. RepositoryFiles.All.Select(RepositoryFiles.FromProject)]));

    [Fact]
    public void FolderWithoutSubjects_IsAFault() => Assert.Equal(
        [$"{Tests}Silo/Reapers: there is no folder Silo/Reapers"],
        WithoutSubjects(["Silo/Loops/ReaperLoop.cs", $"{Tests}Silo/Loops/ReaperLoopTests.cs", $"{Tests}Silo/World.cs", $"{Tests}Silo/Reapers/ReaperTests.cs"]));

    private static IEnumerable<string> WithoutSubjects(IReadOnlyCollection<string> paths)
    {
        var folders = paths.Select(path => Path.GetDirectoryName(path)!.Replace('\\', '/')).Distinct().ToList();
        return from folder in folders
               where folder.StartsWith(Tests, StringComparison.Ordinal)
               let subject = folder[Tests.Length..]
               where IsThere(subject.Split('/')[0]) && !IsThere(subject)
               select $"{folder}: there is no folder {subject}";

        bool IsThere(string subject) => folders.Exists(f => $"{f}/".StartsWith($"{subject}/", StringComparison.Ordinal));
    }
}
