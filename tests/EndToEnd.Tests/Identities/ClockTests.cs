using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd.Identities;

/// <summary>Nodes that were off for longer than their certificates last, and wrong clocks. It needs faketime.</summary>
[Trait(Tier.Trait, Tier.Extended)]
public sealed class ClockTests : IAsyncDisposable
{
    private const string Renewed = "renewed it with the CA's key";

    private static readonly string? Faketime = Directory.GetDirectories("/usr/lib")
        .Select(directory => Path.Combine(directory, "faketime", "libfaketimeMT.so.1"))
        .FirstOrDefault(File.Exists);

    private readonly string _clock = Path.GetTempFileName();
    private readonly TestSwarm _swarm;
    private bool _isFaked;

    public ClockTests()
    {
        Assert.SkipWhen(Faketime is null, "not installed: faketime");
        _swarm = new TestSwarm { EnvironmentOf = EnvironmentOf };
    }

    public async ValueTask DisposeAsync()
    {
        await _swarm.DisposeAsync();
        File.Delete(_clock);
    }

    [Fact]
    public async Task ExpiredManagerRenewsItself_AndAnExpiredWorkerJoinsAgain()
    {
        await _swarm.StartAsync(managers: 1, workers: 1);
        await PowerOffAsync();

        SetClock(days: 100);
        _swarm.Restart("m1");
        _swarm.Restart("w1");
        await UntilLoggedAsync("m1", Renewed);
        await UntilLoggedAsync("m1", "certificate renewed");
        await UntilLoggedAsync("w1", "run swarmd leave, and join again");

        var expired = _swarm["w1"].Log.Split("swarmctl node remove ")[1].Split(' ')[0];
        await _swarm["w1"].StopAsync();
        string[] leave = ["leave", "--state-dir", _swarm.DirectoryOf("w1"), "--executor", "process"];
        using var leaving = NodeProcess.StartWith(EnvironmentOf("w1"), BuiltPrograms.Swarmd, leave);
        Assert.Equal(0, await leaving.WaitAsync(TimeSpan.FromMinutes(1)));
        _swarm.Restart("w1");
        await UntilLoggedAsync("w1", "node is ready");
        await _swarm.UntilAsync(
            "the old node is removed", async () => (await _swarm.TryAsync("node", "remove", expired)).IsSuccess);
        await _swarm.UntilReadyAsync(2);
    }

    [Fact]
    public async Task LockedManagersRenewThemselves_ButARemovedOneStaysOut()
    {
        await _swarm.StartAsync(managers: 4, workers: 0);
        var key = (await _swarm.DoAsync("cluster", "update", "default", "--autolock")).Split(' ')[^1].Trim();
        foreach (var name in _swarm.Names)
        {
            await UntilLoggedAsync(name, "data key rotated");
        }

        await _swarm.KillAsync("m4");
        await _swarm.DoAsync("node", "demote", "m4");
        await _swarm.UntilAsync(
            "m4 is removed", async () => (await _swarm.TryAsync("node", "remove", "--force", "m4")).IsSuccess);
        await PowerOffAsync();

        SetClock(days: 200);
        foreach (var name in (string[])["m1", "m2", "m3"])
        {
            _swarm.Restart(name, "--unlock-key", key);
        }

        await _swarm.UntilReadyAsync(3);

        // An update drops what has expired from the list of removed nodes.
        await _swarm.UntilAsync("the cluster is updated", async () =>
            (await _swarm.TryAsync("cluster", "update", "default", "--backup-retention", "3")).IsSuccess);
        _swarm.Restart("m4", "--unlock-key", key);
        Assert.Equal(1, await _swarm["m4"].WaitAsync(TimeSpan.FromMinutes(1)));
        Assert.Contains("was removed from swarm", _swarm["m4"].Log, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(-400, "Correct the clock")]
    [InlineData(100, "certificate renewed")]
    public async Task NodesThatBootWithAWrongClock_RecoverWhenItIsCorrected(int days, string managerLog)
    {
        await _swarm.StartAsync(managers: 1, workers: 1);
        await PowerOffAsync();
        SetClock(days);
        _swarm.Restart("m1");
        _swarm.Restart("w1");
        await UntilLoggedAsync("m1", managerLog);
        await UntilLoggedAsync("w1", "the clock says");

        SetClock(days: 0);

        await UntilLoggedAsync("w1", "node is ready");
        await RunTasksAsync(nodes: 2);
        Assert.Equal(days > 0, _swarm["m1"].Log.Contains(Renewed, StringComparison.Ordinal));
    }

    [Fact]
    public async Task ManagerThatRanWithAClockAhead_WorksAfterARebootWithTheRightOne()
    {
        await _swarm.StartAsync(managers: 1, workers: 0);
        await PowerOffAsync();
        SetClock(days: 100);
        _swarm.Restart("m1");
        await UntilLoggedAsync("m1", "silo active");
        await PowerOffAsync();

        SetClock(days: 0);
        _swarm.Restart("m1");

        await UntilLoggedAsync("m1", "node is ready");
        await RunTasksAsync(nodes: 1);
    }

    private async Task RunTasksAsync(int nodes)
    {
        await _swarm.DoAsync(
            "service", "create", "--name", "web", "--image", "x", "--replicas", $"{nodes}",
            "--command", "sleep", "--args", "1000");
        await _swarm.UntilAsync("the tasks run", async () => (await _swarm.RunningAsync("web")).Count == nodes);
    }

    private Dictionary<string, string> EnvironmentOf(string name)
    {
        // The library slows a process down.
        if (!_isFaked || name == "swarmctl")
        {
            return [];
        }

        return new()
        {
            ["LD_PRELOAD"] = Faketime!,
            ["FAKETIME_TIMESTAMP_FILE"] = _clock,
            ["FAKETIME_CACHE_DURATION"] = "1",
            ["FAKETIME_DONT_FAKE_MONOTONIC"] = "1",
        };
    }

    private void SetClock(int days)
    {
        _isFaked = true;
        File.WriteAllText($"{_clock}.new", days < 0 ? $"{days}d" : $"+{days}d");
        File.Move($"{_clock}.new", _clock, overwrite: true);
    }

    private Task PowerOffAsync() => Task.WhenAll(_swarm.Names.Select(_swarm.KillAsync));

    private Task UntilLoggedAsync(string name, string text) => _swarm.UntilAsync(
        $"{name} logs '{text}'", () => Task.FromResult(_swarm[name].Log.Contains(text, StringComparison.Ordinal)));
}
