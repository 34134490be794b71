using SwarmOrleans.Cli.Images;
using SwarmOrleans.Compose.Building;
using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration;
using SwarmOrleans.Tests.Unit.Compose;
using static SwarmOrleans.Tests.Unit.Releases.ReleaseWorld;

namespace SwarmOrleans.Tests.Unit.Releases;

public sealed class ImageCommitTests
{
    private readonly ReleaseWorld _world = new();

    // The deployed build was pushed at minute 10, and the checkout committed at minute 20.
    [Theory]
    [InlineData("a1", "b2", 30, true)]
    [InlineData("b2-dirty", "b2", 30, true)]
    [InlineData("b2", "b2", 5, false)]
    [InlineData("b2", "b2-dirty", 30, false)]
    [InlineData("b2-dirty", "b2-dirty", 30, false)]
    [InlineData("b2-dirty", "b2-dirty", 5, true)]
    [InlineData("", "b2", 15, true)]
    [InlineData("", "b2", 30, false)]
    [InlineData("", "", 5, true)]
    [InlineData("", "", 15, false)]
    public void LocalImage_IsALeftover_ByItsCommitOrElseItsAge(string built, string checkout, int minute, bool expected)
    {
        var start = DateTimeOffset.UnixEpoch;
        var origin = new BuildOrigin(built, checkout, start.AddMinutes(minute))
        {
            DeployedAt = start.AddMinutes(10),
            CommittedAt = checkout.Length > 0 ? start.AddMinutes(20) : null,
        };

        Assert.Equal(expected, origin.IsLeftover());
    }

    [Fact]
    public void RecordedCommit_IsOnlyThatOfTheBuiltImage()
    {
        using var directory = new ProjectDirectory();
        var records = new BuildRecords($"{directory.Root}/builds");
        Assert.Empty(records.CommitOf("web", "id1"));

        Assert.Null(records.TryAdd("web", "id1", "a1"));

        Assert.Equal("a1", records.CommitOf("web", "id1"));
        Assert.Empty(records.CommitOf("web", "id2"));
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
