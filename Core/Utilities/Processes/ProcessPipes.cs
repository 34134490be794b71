using System.Diagnostics;

namespace SwarmOrleans.Utilities.Processes;

/// <summary>The two steps with a child's pipes that .NET leaves to its caller.</summary>
public static class ProcessPipes
{
    /// <summary>Writes the child's whole input, and closes that pipe.</summary>
    public static async Task CompleteInputAsync(this Process process, string? text, CancellationToken cancellationToken)
    {
        try
        {
            await using var input = process.StandardInput;
            await input.WriteAsync(text.AsMemory(), cancellationToken);
        }
        catch (IOException)
        {
            // The child has ended without reading its input, and its exit code says why.
        }
    }

    /// <summary>Disposing a process alone leaves the pipes that were used open until a garbage collection.</summary>
    public static void DisposeWithPipes(this Process process)
    {
        var start = process.StartInfo;
        using (process)
        {
            (start.RedirectStandardInput ? process.StandardInput.BaseStream : null)?.Dispose();
            (start.RedirectStandardOutput ? process.StandardOutput : null)?.Dispose();
            (start.RedirectStandardError ? process.StandardError : null)?.Dispose();
        }
    }
}
