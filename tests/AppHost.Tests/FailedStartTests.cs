namespace SwarmOrleans.Tests.AppHost;

/// <summary>A swarm that cannot start ends the app host with the cause.</summary>
public sealed class FailedStartTests : IDisposable
{
    private readonly DirectoryInfo _state = Directory.CreateTempSubdirectory("swarm-failed-");

    public void Dispose() => _state.Delete(recursive: true);

    [Fact]
    public async Task FirstManagerExits_WhileOthersWaitToJoin()
    {
        var inPlaceOfFile = _state.CreateSubdirectory("manager-1/lock");
        using var host = AppHostProcess.Start(
            "--executor", "process", "--port", "14742", "--state-dir", _state.FullName);

        Assert.Equal(1, await host.EndsAsync());
        Assert.Contains("manager-1 exited before the swarm was ready", host.Output, StringComparison.Ordinal);
        Assert.Contains(inPlaceOfFile.FullName, host.Output, StringComparison.Ordinal);
        await Leftovers.AreGoneAsync(_state.FullName, isKept: true);
    }
}
