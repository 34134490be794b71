using System.Diagnostics;
using SwarmOrleans.Hosting.Programs;

namespace SwarmOrleans.Hosting.Commands;

/// <summary>Runs <c>swarmctl</c> for the dashboard's commands.</summary>
internal sealed class Swarmctl(SwarmResource swarm, SwarmPrograms programs)
{
    /// <summary>Runs it to its end.</summary>
    /// <returns>True and what it wrote; else false and its error.</returns>
    public async Task<(bool Succeeded, string Output)> RunAsync(IEnumerable<string> arguments, CancellationToken cancellationToken)
    {
        var (succeeded, output, error) = await CaptureAsync(arguments, cancellationToken);
        return (succeeded, succeeded ? output : error);
    }

    /// <summary>Runs it and shows what it wrote, warnings included.</summary>
    public async Task<ExecuteCommandResult> ExecuteAsync(
        IEnumerable<string> arguments, CancellationToken cancellationToken)
    {
        var (succeeded, output, error) = await CaptureAsync(arguments, cancellationToken);
        return succeeded ? Shown(output + error) : CommandResults.Failure(error);
    }

    /// <summary>Runs it, and kills it if the wait is cancelled.</summary>
    public async Task<(bool Succeeded, string Output, string Error)> CaptureAsync(
        IEnumerable<string> arguments, CancellationToken cancellationToken)
    {
        var start = new ProcessStartInfo(programs.Swarmctl, ["--socket", swarm.Socket, .. arguments])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment = { ["DOTNET_ROOT"] = SwarmPrograms.DotnetRoot },
        };
        var result = await Process.RunAndCaptureTextAsync(start, cancellationToken);
        cancellationToken.ThrowIfCancellationRequested();
        return (result.ExitStatus.ExitCode == 0, result.StandardOutput, result.StandardError.Trim());
    }

    /// <summary>A result whose text the dashboard opens at once.</summary>
    public static ExecuteCommandResult Shown(string text) => CommandResults.Success("", text, CommandResultFormat.Text, displayImmediately: true);
}
