using System.CommandLine;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Cli.Projects;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Releases;

/// <summary><c>--message</c>, and the rest of what a release records about its source.</summary>
internal sealed class NoteFlag() : Option<string?>("--message", "-m")
{
    /// <summary>For generated files: the directory whose commit is recorded instead of theirs.</summary>
    public const string SourceVariable = "SWARM_SOURCE_DIRECTORY";

    private const int MaxLength = 1000;

    public static NoteFlag Create() => new() { Description = "one line that the history shows with the release" };

    /// <summary>The Git commit of a deployment whose first file is <paramref name="file"/>.</summary>
    public static Task<string> CommitOfAsync(string file, CancellationToken cancellationToken)
    {
        var source = Environment.GetEnvironmentVariable(SourceVariable);
        var directory = string.IsNullOrEmpty(source) ? StackFiles.DirectoryOf(file) : source;
        return GitCommit.FindAsync(directory, cancellationToken);
    }

    /// <exception cref="CommandException">The message is not one short line.</exception>
    public ReleaseNote Read(ParseResult result)
    {
        var message = result.GetValue(this)?.Trim() ?? "";
        if (message.Length > MaxLength || message.Any(char.IsControl))
        {
            throw new CommandException(
                $"--message: must be one line of at most {MaxLength} characters, without control characters");
        }

        return new ReleaseNote { Message = message };
    }

    /// <summary>Warns if no release has the message that was given.</summary>
    public void WarnIfLost(GlobalOptions globals, ParseResult result, DeployStackResponse response)
    {
        var message = Read(result).Message;
        if (message.Length > 0 && response.Release?.Message != message)
        {
            StackReport.Warn(globals, ["--message was not stored: this command has made no release"]);
        }
    }
}
