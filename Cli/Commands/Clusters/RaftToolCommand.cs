using System.CommandLine;
using System.Diagnostics;
using SwarmOrleans.Cli.Platform;

namespace SwarmOrleans.Cli.Commands.Clusters;

/// <summary><c>swarmctl raft-tool</c>: forwards its arguments to swarmd, which contains the Raft storage code.</summary>
internal static class RaftToolCommand
{
    private const string Daemon = "swarmd";

    public static Command Create()
    {
        var command = new Command("raft-tool", "Decrypt and dump the Raft data of a stopped local manager: dump-wal, dump-snapshot, dump-object KIND")
        {
            TreatUnmatchedTokensAsErrors = false,
        };
        command.SetAction(async (result, cancellationToken) =>
        {
            var program = Find();
            var start = new ProcessStartInfo(program, ["raft-tool", .. result.UnmatchedTokens]);
            try
            {
                return (await Process.RunAsync(start, cancellationToken)).ExitCode;
            }
            catch (System.ComponentModel.Win32Exception e)
            {
                throw new CommandException($"cannot start {program}: {e.Message}");
            }
        });
        return command;
    }

    // Searches next to swarmctl, then PATH. Never the current directory, which the runtime would also search.
    private static string Find() =>
        (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator).Prepend(AppContext.BaseDirectory)
            .Select(directory => Path.Combine(directory, Daemon)).FirstOrDefault(p => Path.IsPathRooted(p) && File.Exists(p))
        ?? throw new CommandException($"cannot find {Daemon} next to swarmctl or on PATH; raft-tool needs it");
}
