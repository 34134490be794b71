using SwarmOrleans.Cli.Images;
using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration;
using SwarmOrleans.Tests.Unit.Compose;
using static SwarmOrleans.Tests.Unit.Releases.ReleaseWorld;

namespace SwarmOrleans.Tests.Unit.Releases;

public sealed class ImageCommitTests
{
    private readonly ReleaseWorld _world = new();

    [Fact]
    public void Record_IsOnlyThatOfTheBuiltImage_AndOneWithoutInputsStillOpens()
    {
        using var directory = new ProjectDirectory();
        var records = new BuildRecords($"{directory.Root}/builds");
        var record = new BuildRecord("id1", "a1", new() { Files = "f" }) { IsRequested = true, DeployedTo = ["s"] };
        Assert.Null(records.Find("web", "id1"));

        Assert.Null(records.TryAdd("web", record));

        var found = records.Find("web", "id1")!;
        Assert.Equal(record.DeployedTo, found.DeployedTo);
        Assert.Equal(record, found with { DeployedTo = record.DeployedTo });
        Assert.Null(records.Find("web", "id2"));

        File.WriteAllLines(Directory.GetFiles($"{directory.Root}/builds")[0], ["b2", "id2"]);
        Assert.Equal("b2", records.Find("web", "id2")?.Commit);
    }

    [Fact]
    public async Task Inputs_FollowTheirImage_AndAreRecordedEvenIfItIsUnchanged()
    {
        await DeployAsync("a1", "a1", Spec("web", "good:1"));
        var again = Request(Spec("web", "good:1"));
        again.Note = new ReleaseNote { ImageInputs = { ["good:1"] = new BuildInputs { Files = "f" } } };
        await _world.Deployments.ReleaseAsync(again, TestContext.Current.CancellationToken);
        await DeployAsync("b2", "b2", Spec("web", "good:2"));
        await _world.RollBackAsync(1);

        Assert.Equal(["f", null, "f"], _world.History.Select(r => r.ImageInputs.Values.SingleOrDefault()?.Files));
    }

    [Fact]
    public async Task History_NamesTheImagesOfOtherCommits_AlsoAfterAPartialDeploymentAndARollback()
    {
        await DeployAsync("a1", "a1", Spec("web", "good:1"), Spec("worker", "good:2"));
        await DeployAsync("b2", "b2", Spec("web", "good:3"));
        await DeployAsync("c3", "", Spec("web", "good:1"), Spec("worker", "good:4"));
        await _world.RollBackAsync(2);

        Assert.Equal(
            [
                "a1",
                "b2 (worker built from a1)",
                "c3 (web built from a1; worker built from an unknown commit)",
                "b2 (worker built from a1)",
            ],
            _world.History.Select(CommitTexts.Of));
    }

    private async Task DeployAsync(string checkout, string builtFrom, params ServiceSpec[] specs)
    {
        var request = Request(specs);
        request.Prune = false;
        request.Note = new ReleaseNote
        {
            GitCommit = checkout,
            ImageCommits = { specs.ToDictionary(spec => spec.Annotations.Name, _ => builtFrom) },
        };
        await _world.EndAsync(await _world.Deployments.ReleaseAsync(request, TestContext.Current.CancellationToken));
    }
}
