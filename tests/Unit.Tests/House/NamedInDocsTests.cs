namespace SwarmOrleans.Tests.Unit.House;

/// <summary>Every path, anchor, type and test that a page names exists.</summary>
public sealed class NamedInDocsTests
{
    private static readonly NamedInDocs Small = new(
    [
        ("README.md", "# Limits"),
        ("docs/words.md", "# Tasks\n## Tasks\n## A node's `docker.sock`\n```\n# comment\n```"),
        ("Silo/Loops/SchedulerLoop.cs", "internal sealed class SchedulerLoop { public void Run() { } }"),
        ("tests/Unit.Tests/Silo/SchedulerLoopTests.cs", "public sealed class SchedulerLoopTests\n{\n    public void Task_Waits() { }\n}"),
    ]);

    [Fact]
    public void Pages_NameWhatExists()
    {
        var tree = new NamedInDocs([.. RepositoryFiles.All.Select(path => (path, IsSource(path) ? RepositoryFiles.Read(path) : ""))]);

        Faults.MustBeNone(RepositoryFiles.Pages.SelectMany(page => tree.Missing(page, RepositoryFiles.Read(page))));
    }

    [Fact]
    public void Index_LinksToEveryPageOfTheManual()
    {
        var index = RepositoryFiles.Read("docs/README.md");
        var pages = RepositoryFiles.Pages
            .Where(page => page.Split('/') is ["docs", not "decisions", _])
            .Select(page => page["docs/".Length..]);

        Faults.MustBeNone(pages.Where(page => !index.Contains($"]({page})", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("`Silo/Loops/ReaperLoop.cs`")]
    [InlineData("`Silo/Reapers/`")]
    [InlineData("`ReaperLoop`")]
    [InlineData("`SchedulerLoop.Stop`")]
    [InlineData("`SchedulerLoopTests.Task_Runs`")]
    [InlineData("`SchedulerLoopTests.Task_R…`")]
    [InlineData("`Task_Runs`")]
    [InlineData("[words](words.md)")]
    [InlineData("[words](docs/words.md#nodes)")]
    [InlineData("[words](docs/words.md#comment)")]
    [InlineData("[words](docs/words.md#tasks-2)")]
    [InlineData("[tasks](#tasks)")]
    public void NameOfNothing_IsAFault(string text) => Assert.Single(Small.Missing("README.md", $"See {text}."));

    [Theory]
    [InlineData("`Silo/Loops/SchedulerLoop.cs`")]
    [InlineData("`Silo/Loops/`")]
    [InlineData("`Silo/Loops/SchedulerLoop`")]
    [InlineData("`Loops/SchedulerLoop.cs`")]
    [InlineData("`SchedulerLoop`")]
    [InlineData("`SchedulerLoop.Run`")]
    [InlineData("`SchedulerLoopTests.Task_W…`")]
    [InlineData("`Task_Waits`")]
    [InlineData("[words](docs/words.md)")]
    [InlineData("[words](docs/words.md#tasks)")]
    [InlineData("[words](docs/words.md#tasks-1)")]
    [InlineData("[words](docs/words.md#a-nodes-dockersock)")]
    [InlineData("[limits](#limits)")]
    [InlineData("`swarmctl task explain`, `/run/secrets`, `gpu=1`, `Web`, [Go](https://go.dev)")]
    public void NameOfSomething_IsNone(string text) => Assert.Empty(Small.Missing("README.md", $"See {text}."));

    private static bool IsSource(string path) => Path.GetExtension(path) is ".cs" or ".proto" or ".md";
}
