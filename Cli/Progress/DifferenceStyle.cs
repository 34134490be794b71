using System.CommandLine;

namespace SwarmOrleans.Cli.Progress;

/// <summary>What a plan shows of the differences between two specs.</summary>
/// <param name="ShowsValues">Environment variables are shown with their values.</param>
/// <param name="ShowsDigests">Digests are not shortened.</param>
internal sealed record DifferenceStyle(bool ShowsValues = false, bool ShowsDigests = false)
{
    /// <summary>For a terminal: a new image under the same name takes no line, nor does a routine note.</summary>
    public bool IsBrief { get; init; }

    public static Option<bool> ShowValuesFlag() => new("--show-values")
    {
        Description = "print the values of changed environment variables, not only their names",
    };
}
