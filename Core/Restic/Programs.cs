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
        try
        {
            var result = await Process.RunAndCaptureTextAsync(words[0], words[1..], cancellationToken);
            cancellationToken.ThrowIfCancellationRequested();
            return result.ExitStatus.ExitCode == 0 ? result.StandardOutput : null;
        }
        catch (Win32Exception)
        {
            return null;
        }
    }
}
