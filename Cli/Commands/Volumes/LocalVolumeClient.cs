using System.CommandLine;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Volumes;

/// <summary>What the local volume commands share: the client, and the options that name nodes.</summary>
internal static class LocalVolumeClient
{
    public static Option<string?> NodeOption(string description = "node of the volume; needed if several have it") => new("--node") { Description = description };

    public static Option<string?> FromOption() => new("--from") { Description = "node that gives up its claims; needed if several have some" };

    public static LocalVolumeControl.LocalVolumeControlClient LocalVolumes(
        this GlobalOptions globals, ParseResult result) => new(globals.Connect(result));

    /// <summary>Empty if the option is absent. A removed node can still have claims, and is named by its ID.</summary>
    public static async Task<string> NodeIdAsync(this GlobalOptions globals, ParseResult result, Option<string?> option, CancellationToken cancellationToken)
    {
        var text = result.GetValue(option);
        try
        {
            return text is null ? "" : (await Lookup.NodeAsync(globals.Client(result), text, cancellationToken)).Id;
        }
        catch (CommandException) when (text is { Length: 25 } && text.All(char.IsAsciiLetterOrDigit))
        {
            return text;
        }
    }
}
