using System.Diagnostics;
using SwarmOrleans.Hosting.Programs;

namespace SwarmOrleans.Hosting.Cleanup;

/// <summary>Stops a swarm and removes what is temporary, from a process of its own: it also does so when this process is killed.</summary>
internal sealed class Keeper : IDisposable
{
    private readonly Process _process;

    private Keeper(Process process) => _process = process;

    public static Keeper Start(SwarmResource swarm, SwarmPrograms programs)
    {
        var start = new ProcessStartInfo("setsid") { RedirectStandardInput = true, Environment = { ["DOTNET_ROOT"] = SwarmPrograms.DotnetRoot } };
        string[] arguments =
        [
            "/bin/sh", "-c", KeeperScript.Text, "swarm-keeper",
            swarm.StateDirectory, swarm.IsTemporary ? "temporary" : "kept", programs.Swarmd, swarm.Executor.ToString().ToLowerInvariant(),
        ];
        foreach (var argument in arguments)
        {
            start.ArgumentList.Add(argument);
        }

        return new Keeper(Process.Start(start)!);
    }

    /// <summary>Stops the swarm.</summary>
    /// <param name="cancellationToken">Ends the waiting, not the stopping.</param>
    public async Task StopAsync(CancellationToken cancellationToken)
    {
        await _process.StandardInput.WriteLineAsync(KeeperScript.Stop);
        _process.StandardInput.Close();
        await _process.WaitForExitAsync(cancellationToken);
    }

    /// <inheritdoc />
    public void Dispose() => _process.Dispose();
}
