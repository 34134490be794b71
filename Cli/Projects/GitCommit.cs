using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using System.Text;

namespace SwarmOrleans.Cli.Projects;

/// <summary>Asks Git which commit a directory has checked out.</summary>
internal static class GitCommit
{
    private const string CommitHeader = "# branch.oid ";

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(3);

    private static readonly string[] Arguments =
    [
        "--no-optional-locks", "-c", "core.fsmonitor=false",
        "status", "--porcelain=v2", "--branch", "--no-ahead-behind", "--untracked-files=no",
    ];

    /// <returns>Empty without Git, a repository or a commit, or if Git is too slow.</returns>
    public static async Task<string> FindAsync(string directory, CancellationToken cancellationToken) =>
        Parse(await RunAsync(directory, Arguments, cancellationToken));

    /// <summary>When that commit was made; null if Git does not say.</summary>
    public static async Task<DateTimeOffset?> TimeAsync(string directory, CancellationToken cancellationToken)
    {
        var text = await RunAsync(directory, ["log", "-1", "--no-show-signature", "--format=%cI"], cancellationToken);
        return DateTimeOffset.TryParse(text.Trim(), CultureInfo.InvariantCulture, out var time) ? time : null;
    }

    /// <returns>The output; empty after any failure.</returns>
    public static async Task<string> RunAsync(
        string directory, string[] arguments, CancellationToken cancellationToken)
    {
        using var noInput = File.OpenNullHandle();
        var start = new ProcessStartInfo("git", ["-C", directory, .. arguments])
        {
            StandardInputHandle = noInput,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            StandardOutputEncoding = Encoding.UTF8,
        };
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(Limit);
        try
        {
            var result = await Process.RunAndCaptureTextAsync(start, limit.Token);
            cancellationToken.ThrowIfCancellationRequested();
            return result.ExitStatus.ExitCode == 0 ? result.StandardOutput : "";
        }
        catch (Exception e)
            when (e is Win32Exception or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            return "";
        }
    }

    /// <summary>Reads the output of <c>git status</c>, which has headers and a line for each changed file.</summary>
    public static string Parse(string status)
    {
        var lines = status.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        var header = Array.Find(lines, line => line.StartsWith(CommitHeader, StringComparison.Ordinal));
        var commit = header?[CommitHeader.Length..] ?? "";
        if (commit.Length == 0 || !commit.All(char.IsAsciiHexDigit))
        {
            return "";
        }

        return Array.TrueForAll(lines, line => line.StartsWith('#')) ? commit : $"{commit}-dirty";
    }
}
