using System.Text.RegularExpressions;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Nodes;

/// <summary>Offers a clone an identity of its own, which sets its copies aside and deletes nothing (NOD-10).</summary>
/// <param name="run">The command.</param>
/// <param name="ask">Asks the user a question; null without a terminal.</param>
internal sealed partial class CloneRenewal(MachineRun run, Func<string, Task<bool>>? ask)
{
    private const int LongestStem = 58;

    /// <summary>Its own if no node has that; else the name that ssh dials, or its own with a number.</summary>
    public static string HostnameFor(string own, string url, List<Node> nodes)
    {
        var taken = nodes.Select(node => node.Description?.Hostname).ToHashSet(StringComparer.OrdinalIgnoreCase);
        var dialed = FirstLabel().Match(url).Groups[1].Value;
        var stem = own.Split('.')[0];
        var numbered = Enumerable.Range(2, nodes.Count + 1)
            .Select(number => $"{stem[..Math.Min(stem.Length, LongestStem)]}-{number}");
        return numbered.Prepend(dialed).Prepend(own).First(name => name.Length > 0 && !taken.Contains(name));
    }

    /// <exception cref="CommandException">The user has not agreed, or a step has failed.</exception>
    public async Task RunAsync(Machine clone, Machine original, List<Node> nodes)
    {
        var hostname = HostnameFor(clone.Facts.Hostname, clone.Url, nodes);
        var isRenamed = hostname != clone.Facts.Hostname;
        var finding = $"{clone.Name} is a clone of {original.Name}: both have the identity of node {clone.NodeId}";
        var effect = "stops all its containers, and sets aside its state and Docker's data, with the volumes"
            + (isRenamed ? $". Its host name becomes {hostname}" : "");
        if (ask is null || run.IsDryRun)
        {
            throw new CommandException(
                $"{finding}. Nothing has changed.\nOn a terminal and without --dry-run, swarmctl node add offers it "
                + $"a new identity. That {effect}.");
        }

        await run.Output.WriteLineAsync($"{finding}.\nA new identity {effect}. Nothing is deleted.");
        if (!await ask($"Give {clone.Name} a new identity?"))
        {
            throw new CommandException("the clone was not added, and nothing has changed");
        }

        await clone.ClaimAsync();
        foreach (var line in await clone.ChangeAsync("renew_clone", original.NodeId, isRenamed ? hostname : ""))
        {
            clone.Say(line);
        }

        await clone.InspectAsync();
    }

    // An IP address is no name.
    [GeneratedRegex("^ssh://(?:[^@]*@)?([A-Za-z](?:[A-Za-z0-9-]{0,61}[A-Za-z0-9])?)(?:[.:]|$)")]
    private static partial Regex FirstLabel();
}
