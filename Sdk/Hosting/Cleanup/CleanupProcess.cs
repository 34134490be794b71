using System.Diagnostics;
using SwarmOrleans.Hosting.Programs;

namespace SwarmOrleans.Hosting.Cleanup;

/// <summary>A separate process that stops the swarm and deletes temporary state, even if the app host is killed.</summary>
internal sealed class CleanupProcess : IDisposable
{
    private readonly Process _process;

    private CleanupProcess(Process process) => _process = process;

    public static CleanupProcess Start(SwarmResource swarm, SwarmPrograms programs)
    {
        string[] arguments =
        [
            "-c", CleanupScript.Text, "swarm-cleanup",
            swarm.StateDirectory, swarm.IsTemporary ? "temporary" : "kept", programs.Swarmd, swarm.Executor.ToString().ToLowerInvariant(),
        ];
        var start = new ProcessStartInfo("/bin/sh", arguments)
        {
            StartDetached = true,
            RedirectStandardInput = true,
            StandardOutputHandle = Console.OpenStandardOutputHandle(),
            StandardErrorHandle = Console.OpenStandardErrorHandle(),
            Environment = { ["DOTNET_ROOT"] = SwarmPrograms.DotnetRoot },
        };
        return new CleanupProcess(Process.Start(start)!);
    }

    /// <summary>Stops the swarm.</summary>
    /// <param name="cancellationToken">Ends the waiting, not the stopping.</param>
    public async Task StopAsync(CancellationToken cancellationToken)
    {
        await _process.StandardInput.WriteLineAsync(CleanupScript.Stop);
        _process.StandardInput.Close();
        await _process.WaitForExitAsync(cancellationToken);
    }

    /// <inheritdoc />
    public void Dispose() => _process.Dispose();
}
