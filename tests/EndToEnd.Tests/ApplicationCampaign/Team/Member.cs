namespace SwarmOrleans.Tests.EndToEnd.ApplicationCampaign;

/// <summary>Somebody with a login, a home directory and a checkout of their own, on the lab's client.</summary>
internal sealed class Member(TestLab lab, History history, string name)
{
    private const string TimeoutSeconds = "120";
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(25);

    public string Home => Path.Combine(lab.Directory, name);

    /// <param name="flags">Those of <c>login create</c>.</param>
    public async Task JoinAsync(params string[] flags)
    {
        Directory.CreateDirectory(Home);
        await lab.Swarm.CtlAsync(["login", "create", name, "--directory", $"{Home}/login", .. flags]);
        var managers = string.Join(' ', lab.Managers.Select(host => host.Swarmd.Address));
        Assert.True(await RunAsync($"swarmctl context create lab --use --login login {managers}"));
    }

    /// <returns>True if the script exited with 0.</returns>
    public async Task<bool> RunAsync(string script)
    {
        var result = await lab.Client.TryAsync(
            "env", "-C", Home, $"HOME={Home}", "timeout", TimeoutSeconds, "bash", "-ec", $"exec 2>&1; {script}");
        var output = string.Join(" | ", result.StandardOutput.Lines().TakeLast(2));
        history.Note($"{name}: {script}: exit status {result.ExitCode}: {output}");
        return result.IsSuccess;
    }

    /// <summary>Faults may fail any turn, but a member who never succeeds has tested nothing.</summary>
    public async Task KeepWorkingAsync(Func<int, Task<bool>> work, CancellationToken cancellationToken)
    {
        var successes = 0;
        var turn = 0;
        while (!cancellationToken.IsCancellationRequested)
        {
            if (await work(turn++))
            {
                successes++;
            }

            await Task.Delay(Pause, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        history.Note($"{name} has succeeded in {successes} of {turn} turns");
        if (successes == 0)
        {
            history.Violation($"{name} has never succeeded");
        }
    }
}
