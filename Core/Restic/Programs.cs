using System.ComponentModel;
using System.Diagnostics;

namespace SwarmOrleans.Restic;

/// <summary>Finds and tries the programs of this machine.</summary>
internal static class Programs
{
    public static string? Find(string program)
    {
        var path = Environment.GetEnvironmentVariable("PATH") ?? "/usr/local/bin:/usr/bin:/bin";
        return path.Split(':').Where(Path.IsPathRooted).Select(d => Path.Join(d, program)).FirstOrDefault(File.Exists);
    }

    /// <summary>The output of a command that ends at once; null if it fails.</summary>
    public static async Task<string?> TryAsync(string[] words, CancellationToken cancellationToken)
    {
        var info = new ProcessStartInfo(words[0], words.Skip(1))
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        try
        {
            using var process = Process.Start(info)!;
            using var output = process.StandardOutput;
            using var errors = process.StandardError;
            var texts = await Task.WhenAll(
                output.ReadToEndAsync(cancellationToken), errors.ReadToEndAsync(cancellationToken));
            await process.WaitForExitAsync(cancellationToken);
            return process.ExitCode == 0 ? texts[0] : null;
        }
        catch (Win32Exception)
        {
            return null;
        }
    }
}
