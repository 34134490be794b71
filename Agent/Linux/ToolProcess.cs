using System.ComponentModel;
using System.Diagnostics;
using SwarmOrleans.Utilities.Processes;

namespace SwarmOrleans.Agent.Linux;

/// <summary>A child process with piped input and output. Disposing it kills it and waits for its exit.</summary>
internal sealed class ToolProcess : IAsyncDisposable
{
    private readonly Process _process;

    /// <exception cref="IOException">The program cannot be started.</exception>
    public ToolProcess(string program, IEnumerable<string> arguments, bool stopsAtWarning)
    {
        var start = new ProcessStartInfo(program, arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        start.Environment["LC_ALL"] = "C";
        start.Environment.Remove("TAR_OPTIONS");
        try
        {
            _process = Process.Start(start)!;
        }
        catch (Win32Exception e)
        {
            throw new IOException($"cannot run {program}: {e.Message}", e);
        }

        Exit = WatchAsync(stopsAtWarning);
    }

    public Stream Input => _process.StandardInput.BaseStream;

    public StreamReader Output => _process.StandardOutput;

    /// <summary>The exit status, and the first line of standard error if there is one.</summary>
    public Task<(int Status, string? Error)> Exit { get; }

    /// <summary>Runs a program for its short output, whatever its exit status.</summary>
    public static async Task<string> OutputOfAsync(string program, string[] arguments, CancellationToken cancellationToken)
    {
        await using var process = new ToolProcess(program, arguments, stopsAtWarning: false);
        return await process.Output.ReadToEndAsync(cancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        _process.Kill();
        await Exit;
        _process.DisposeWithPipes();
    }

    private async Task<(int, string?)> WatchAsync(bool stopsAtWarning)
    {
        var errors = _process.StandardError;
        var first = await errors.ReadLineAsync();
        if (first is not null && stopsAtWarning)
        {
            _process.Kill();
        }

        await errors.BaseStream.CopyToAsync(Stream.Null);
        await _process.WaitForExitAsync(CancellationToken.None);
        return (_process.ExitCode, first);
    }
}
