using System.CommandLine;

namespace SwarmOrleans.Cli.CommandTree;

/// <summary>What to use in the place of Docker's and Compose's commands. None of it stops anything.</summary>
internal static class Equivalents
{
    /// <param name="root">The command tree.</param>
    /// <param name="typed">Such as "swarmctl compose attach".</param>
    public static string? AdviceFor(Command root, string typed)
    {
        var words = typed.Split(' ')[1..];
        if (words is ["stop" or "down" or "rm" or "restart" or "kill"] or ["compose", "kill" or "pause"])
        {
            return "see 'swarmctl compose --help'";
        }

        return CommandFor(root, words) is { } command ? $"use \"swarmctl {command}\"" : null;
    }

    private static string? CommandFor(Command root, string[] words) => words switch
    {
        ["attach"] or ["compose", "attach"] => "compose logs --follow SERVICE",
        ["images" or "volumes" or "nodes" or "services" or "networks"] => $"{words[0][..^1]} ls",
        ["compose", "images" or "volumes"] => $"{words[1][..^1]} ls",
        ["compose" or "stack", "events" or "status"] => $"{words[1]} --stack NAME",
        ["compose" or "stack" or "service", "stats"] => "stats",
        ["compose", "doctor" or "backup" or "completion"] => words[1],
        ["deploy"] or ["compose", "create" or "deploy"] => "compose up",
        ["compose", "watch"] => "compose up --build",
        ["compose", "wait"] => "compose up --wait",
        ["compose", "unpause"] => "compose start",
        ["compose", "push"] => "compose build --push",
        ["compose", "convert"] => "compose config",
        ["compose", "export"] => "compose cp",
        ["inspect"] or ["compose", "inspect"] => "service inspect SERVICE",
        ["stack", "logs"] => "compose -p NAME logs",
        ["service" or "task", "exec"] => "exec",
        ["node", "ps"] => "node inspect NODE",
        ["container"] => "task",
        ["info" or "system"] => "status",
        ["swarm"] => "cluster",
        ["init"] or ["cluster", "init"] => "cluster create",
        ["push"] => "image push",
        ["help"] => "--help",
        [var group, "list"] when Has(root, group, "ls") => $"{group} ls",
        [var word] when Has(root, "compose", word) => $"compose {word}",
        _ => null,
    };

    private static bool Has(Command root, string group, string name) =>
        root.Subcommands.Any(parent => parent.Name == group && parent.Subcommands.Any(child => child.Name == name));
}
