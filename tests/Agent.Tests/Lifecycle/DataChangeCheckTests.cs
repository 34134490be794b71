using SwarmOrleans.Contracts;
using Verdict = SwarmOrleans.Contracts.DataCheck.Types.Verdict;

namespace SwarmOrleans.Tests.Unit.Agent.Restarting;

public sealed class DataChangeCheckTests : IDisposable
{
    private const ulong Changed = 7;

    private readonly SupervisedWorld _world = new();

    public static MatrixTheoryData<bool, int, bool> Exits { get; } = new([false, true], [1, 0], [false, true]);

    public static MatrixTheoryData<bool, bool> Flags { get; } = new([false, true], [false, true]);

    public void Dispose() => _world.Dispose();

    [Theory]
    [Covers("REL-30")]
    [MemberData(nameof(Exits))]
    public void FirstReportOfAnExit_HasTheVerdict(bool inPlace, int code, bool changes)
    {
        _world.Start(inPlace, mayUpgradeData: true);
        Assert.Equal((TaskState.Running, Verdict.Unknown), (_world.Status.State, _world.Status.DataCheck.Verdict));

        _world.Engine.DataHash = changes ? Changed : 0;
        _world.Exit(code);

        var report = _world.Reports.First(
            status => status.State > TaskState.Running || status.Container?.Lifecycle?.LastExit is not null);
        Assert.Equal(changes ? Verdict.Changed : Verdict.Unchanged, report.DataCheck.Verdict);
    }

    [Theory]
    [MemberData(nameof(Flags))]
    public void RestartedAgent_ComparesWithTheFilesBeforeTheFirstStart(bool inPlace, bool changes)
    {
        _world.Start(inPlace, mayUpgradeData: true);
        var since = _world.Status.DataCheck.Since;

        _world.RestartAgent(_ =>
        {
            _world.Engine.DataHash = changes ? Changed : 0;
            _world.Container.Exit(1);
        });

        Assert.Equal(changes ? Verdict.Changed : Verdict.Unchanged, _world.Status.DataCheck.Verdict);
        Assert.Equal(since, _world.Status.DataCheck.Since);
    }

    [Theory]
    [MemberData(nameof(Flags))]
    public void FilesThatCannotBeRead_CountAsChanged(bool inPlace, bool atTheStart)
    {
        _world.Engine.DataHash = atTheStart ? null : 0;
        _world.Start(inPlace, mayUpgradeData: true);

        _world.Engine.DataHash = atTheStart ? 0 : null;
        _world.Exit(1);

        Assert.Equal(Verdict.Changed, _world.Status.DataCheck.Verdict);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void TaskWithTheSameImage_ReadsNoFiles(bool inPlace)
    {
        _world.Start(inPlace);

        _world.Exit(1);

        Assert.Null(_world.Status.DataCheck);
        Assert.Equal(0, _world.Engine.DataReads);
    }

    [Fact]
    public void CrashLoop_IsComparedOncePerExit_UntilItHasChangedTheData()
    {
        _world.Start(inPlace: true, mayUpgradeData: true);
        _world.Exit(1);
        Assert.Equal((Verdict.Unchanged, 2), (_world.Status.DataCheck.Verdict, _world.Engine.DataReads));

        _world.Engine.DataHash = Changed;
        _world.Exit(1);
        _world.Engine.DataHash = 0;
        _world.Exit(1);

        Assert.Equal((Verdict.Changed, 3), (_world.Status.DataCheck.Verdict, _world.Engine.DataReads));
    }

    [Fact]
    public void CrashAfterADay_IsNotCompared()
    {
        _world.Start(inPlace: true, mayUpgradeData: true);
        _world.Skip(TimeSpan.FromDays(1));

        _world.Exit(1);

        Assert.Equal((Verdict.Unknown, 1), (_world.Status.DataCheck.Verdict, _world.Engine.DataReads));
    }
}
