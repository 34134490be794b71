using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Releases;
using Verdict = SwarmOrleans.Contracts.DataCheck.Types.Verdict;

namespace SwarmOrleans.Tests.Unit.Orchestration;

/// <summary>A service with a volume begins with v1. A "*" marks an image that has changed the data.</summary>
public sealed class DataWriterStepTests
{
    private readonly ServiceWorld _world = new(configure: spec =>
        spec.Task.Container.Mounts.Add(new Mount { Type = Mount.Types.Type.Volume, Source = "data", Target = "/db" }));

    public DataWriterStepTests() => _world.Settle();

    private string Writers => string.Join(
        ' ', _world.Progress!.DataWriters.Select(writer => writer.Since is null ? writer.Image : $"{writer.Image}*"));

    [Theory]
    [Covers("REL-30")]
    [InlineData(Verdict.Changed, "v1 v2*")]
    [InlineData(Verdict.Unchanged, "v1 v2")]
    public void Verdict_OutlastsItsTask(Verdict verdict, string expected)
    {
        var task = Deploy("v2");
        Assert.Equal("v1 v2", Writers);

        Crash(task, verdict);
        _world.Delete(task);
        _world.FailOver();
        _world.Settle();

        Assert.Equal(expected, Writers);
        var since = verdict == Verdict.Changed ? task.Meta.CreatedAt.ToDateTimeOffset() : (DateTimeOffset?)null;
        Assert.Equal(since, ChangedData.ChangedSince(_world.Progress, "v1"));
        Assert.Null(ChangedData.ChangedSince(_world.Progress, "v2"));
    }

    [Fact]
    public void Server_CountsAsAWriterOnceItServes_UntilItsOwnCheckSaysOtherwise()
    {
        var task = Deploy("v2", "PG_MAJOR=17");
        Assert.Equal("v1 v2*", Writers);

        Crash(task, Verdict.Unchanged);

        Assert.Equal("v1 v2", Writers);
    }

    [Fact]
    public void LaterTask_ThatChangesNothing_DoesNotExcuseItsImage()
    {
        Crash(Deploy("v2"), Verdict.Changed);

        Crash(Deploy("v2"), Verdict.Unchanged);

        Assert.Equal("v1 v2*", Writers);
    }

    [Fact]
    public void Change_IsForgotten_OnceAnEarlierImageServes_ButNotForALaterOne()
    {
        Crash(Deploy("v2"), Verdict.Changed);

        Deploy("v3");
        Assert.Equal("v1 v2* v3", Writers);

        Deploy("v1");
        Assert.Equal("v1 v2 v3", Writers);
    }

    [Fact]
    public void NewerServer_IsForgotten_OnceAnOlderSeriesServes()
    {
        Deploy("v2", "PG_MAJOR=17");

        Deploy("v3", "PG_MAJOR=16");

        Assert.Equal("v1 v2 v3*", Writers);
    }

    [Fact]
    public void OnlyTheLastTenImages_AreKept()
    {
        for (var version = 2; version <= 12; version++)
        {
            Crash(Deploy($"v{version}"), Verdict.Unchanged);
        }

        Assert.Equal("v3 v4 v5 v6 v7 v8 v9 v10 v11 v12", Writers);
        _world.MustBeSettled();
    }

    [Fact]
    public void ServiceWithoutData_HasNoWriters()
    {
        var world = new ServiceWorld();

        world.Settle();

        Assert.Empty(world.Progress!.DataWriters);
    }

    private SwarmTask Deploy(string image, string serverVersion = "")
    {
        _world.Agent = _ => TaskState.Running;
        _world.Update(spec =>
        {
            spec.Task.Container.Image = image;
            spec.Task.ForceUpdate++;
        });
        _world.Finish(TimeSpan.FromMinutes(1));
        var task = Assert.Single(_world.Running);
        task.Status.ServerVersion = serverVersion;
        _world.Settle();
        return _world.Fresh(task);
    }

    // Its replacement does not get as far as serving.
    private void Crash(SwarmTask task, Verdict verdict)
    {
        _world.Agent = _ => TaskState.Starting;
        _world.SetState(task, TaskState.Failed);
        _world.Fresh(task).Status.ServerVersion = task.Status.ServerVersion;
        _world.Fresh(task).Status.DataCheck = new DataCheck { Verdict = verdict };
        _world.Settle();
    }
}
