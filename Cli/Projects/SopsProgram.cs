using System.ComponentModel;
using System.Diagnostics;
using System.Text;
using SwarmOrleans.Compose.Variables;

namespace SwarmOrleans.Cli.Projects;

/// <summary>Runs the user's <c>sops</c>, with the user's environment. The plain content stays in memory.</summary>
internal static class SopsProgram
{
    // Long enough to type a passphrase, or to touch a hardware key.
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    /// <exception cref="IOException">The program is missing, or fails.</exception>
    public static byte[] Decrypt(SopsFile file, string format)
    {
        // The original may be a pipe, or have other line endings.
        var copy = Path.GetTempFileName();
        try
        {
            File.WriteAllText(copy, file.Text);
            return Run(["--decrypt", "--input-type", file.Format, "--output-type", format, copy]);
        }
        catch (Win32Exception e)
        {
            throw new IOException($"cannot start sops: {e.Message}", e);
        }
        catch (TimeoutException)
        {
            throw new IOException($"sops has not decrypted the file within {Limit.TotalMinutes} minutes");
        }
        finally
        {
            File.Delete(copy);
        }
    }

    // With only a name, .NET would prefer a file of the working directory, which is the checkout.
    private static string Find()
    {
        var found = (Environment.GetEnvironmentVariable("PATH") ?? "")
            .Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries)
            .Select(directory => Path.Combine(directory, OperatingSystem.IsWindows() ? "sops.exe" : "sops"))
            .FirstOrDefault(File.Exists);
        return found ?? throw new IOException("the file is encrypted with SOPS, and sops is not on the PATH");
    }

    private static byte[] Run(string[] arguments)
    {
        var start = new ProcessStartInfo(Find(), arguments)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using var sops = Process.Start(start)!;
        try
        {
            var (output, errors) = sops.ReadAllBytes(Limit);
            sops.WaitForExit();
            if (sops.ExitCode != 0)
            {
                var cause = Encoding.UTF8.GetString(errors).Trim();
                throw new IOException($"sops cannot decrypt the file (status {sops.ExitCode}): {cause}");
            }

            return output;
        }
        finally
        {
            // After a timeout, its key helpers must not stay either.
            sops.Kill(entireProcessTree: true);
        }
    }
}
