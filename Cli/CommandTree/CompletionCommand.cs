using System.CommandLine;
using SwarmOrleans.Cli.Contexts;

namespace SwarmOrleans.Cli.CommandTree;

/// <summary><c>swarmctl completion</c>: the package's scripts, which ask <see cref="Suggestions"/>.</summary>
internal static class CompletionCommand
{
    public static Command Create(GlobalOptions globals)
    {
        var shell = new Argument<string>("SHELL");
        shell.AcceptOnlyFromAmong("bash", "zsh");
        var command = new Command("completion", "Print a shell script that completes commands, flags and services")
        {
            shell,
        };
        command.SetAction(result =>
        {
            var name = $"completion.{result.GetValue(shell)}";
            using var script = new StreamReader(typeof(CompletionCommand).Assembly.GetManifestResourceStream(name)!);
            globals.Output.Write(script.ReadToEnd().ReplaceLineEndings("\n"));
        });
        return command;
    }
}
