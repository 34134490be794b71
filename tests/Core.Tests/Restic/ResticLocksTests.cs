using System.Diagnostics;
using SwarmOrleans.Contracts;
using SwarmOrleans.Restic;
using static SwarmOrleans.Restic.ResticCommand;

namespace SwarmOrleans.Tests.Unit.Restic;

/// <summary>The locks of the real restic, which holds one while it waits for its input.</summary>
public sealed class ResticLocksTests : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private int LockCount => _directory.GetFiles("target/db/locks/*").Count(file => file.Name.Length == 64);

    public void Dispose() => _directory.Delete(recursive: true);

    [Fact]
    public async Task LockOfAKilledProcess_IsRemovedByItsMachine_AndNotByAnotherOfThatName()
    {
        var own = await CreateAsync();
        await using (var process = await HoldAsync(own, []))
        {
            using var restic = Process.GetProcessById((await LocksOf(own).ListAsync(Stop)).Single().ProcessId);
            restic.Kill();
            await process.Ended;
        }

        await LocksOf(Machine("namesake")).RemoveAsync([], Stop);
        Assert.Equal(1, LockCount);

        await LocksOf(own).RemoveAsync([], Stop);
        Assert.Equal(0, LockCount);
    }

    // restic would keep the abandoned lock if its signal reached the process, which still runs.
    [Fact]
    public async Task AbandonedLock_IsRemovedBesideALiveOne_WithoutASignal()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "it needs root");
        var own = await CreateAsync();
        await using var abandoned = await HoldAsync(own, []);
        string[] onOtherHost = ["unshare", "--uts", "sh", "-c", "hostname m2 && exec \"$@\"", "sh"];
        await using var live = await HoldAsync(own, onOtherHost);
        var locks = await LocksOf(own).ListAsync(Stop);

        await LocksOf(own).RemoveAsync([locks.Single(held => held.Hostname != "m2")], Stop);

        Assert.Equal("m2", (await LocksOf(own).ListAsync(Stop)).Single().Hostname);
    }

    [Fact]
    public async Task LockFileThatAPowerCutHasLeftEmpty_IsSkipped()
    {
        var own = await CreateAsync();
        await File.WriteAllTextAsync($"{_directory.FullName}/target/db/locks/{new string('a', 64)}", "", Stop);

        Assert.Empty(await LocksOf(own).ListAsync(Stop));
    }

    private static ResticLocks LocksOf(ResticLauncher launcher) => new(launcher, TimeProvider.System);

    private ResticLauncher Machine(string name) =>
        new(new TargetAccess { Url = $"{_directory.FullName}/target" }, "db", "password", TimeProvider.System)
        {
            CacheRoot = $"{_directory.FullName}/{name}",
        };

    private async Task<ResticLauncher> CreateAsync()
    {
        var problem = await ResticRepositories.FindProblemAsync(Stop);
        Assert.SkipWhen(problem.Length > 0, $"it needs restic: {problem}");
        var launcher = Machine("own");
        await launcher.RunAsync(Quick("init"), Stop);
        return launcher;
    }

    private async Task<ResticProcess> HoldAsync(ResticLauncher launcher, string[] wrapper)
    {
        var before = LockCount;
        var command = Quick("backup", "--quiet", "--stdin") with { Wrapper = wrapper };
        var process = await launcher.StartAsync(command, Stop);
        while (LockCount == before)
        {
            Assert.False(process.Ended.IsCompleted);
            await Task.Delay(TimeSpan.FromMilliseconds(20), TimeProvider.System, Stop);
        }

        return process;
    }
}
