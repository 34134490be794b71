using CliWrap;
using CliWrap.Buffered;

namespace SwarmOrleans.Lab;

/// <summary>Finds and runs programs.</summary>
public static class Tools
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(10);

    /// <summary>The full path of a program on the PATH, or null.</summary>
    public static string? Find(string program) => (Environment.GetEnvironmentVariable("PATH") ?? "")
        .Split(':')
        .Select(directory => Path.Combine(directory, program))
        .FirstOrDefault(File.Exists);

    /// <summary>Runs a program on this machine, outside the hosts. It must succeed.</summary>
    public static Task<string> RunAsync(string program, params IEnumerable<string> arguments) =>
        Cli.Wrap(program).WithArguments(arguments).RunAsync();

    /// <summary>Runs a command, which must succeed, and returns its standard output.</summary>
    public static async Task<string> RunAsync(this Command command)
    {
        var result = await command.TryAsync();
        if (!result.IsSuccess)
        {
            throw new LabException(
                $"{command}: exit status {result.ExitCode}\n{result.StandardOutput}{result.StandardError}");
        }

        return result.StandardOutput;
    }

    /// <summary>Runs a command that may fail. One that hangs is killed after ten minutes.</summary>
    public static async Task<BufferedCommandResult> TryAsync(this Command command)
    {
        using var timeout = new CancellationTokenSource(Timeout);
        try
        {
            return await command.WithValidation(CommandResultValidation.None).ExecuteBufferedAsync(timeout.Token);
        }
        catch (OperationCanceledException e)
        {
            throw new LabException($"{command}: still running after {Timeout.TotalMinutes} minutes", e);
        }
    }

    /// <summary>The lines of a command's output, without empty ones.</summary>
    public static string[] Lines(this string output) =>
        output.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
}
