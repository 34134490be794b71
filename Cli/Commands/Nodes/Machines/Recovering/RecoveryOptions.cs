using System.Security.Cryptography;
using System.Text;

namespace SwarmOrleans.Cli.Commands.Nodes;

/// <summary>What <c>cluster recover --from</c> was told.</summary>
/// <param name="Name">The context of the real swarm.</param>
/// <param name="Url">The fresh machine.</param>
/// <param name="Target">The backup target.</param>
/// <param name="Files">The flags of swarmd that name the password and the credentials, with those files.</param>
internal sealed record RecoveryOptions(
    string Name, string Url, string Target, IReadOnlyList<(string Flag, string Content)> Files)
{
    public string? PackagePath { get; init; }

    public string? Before { get; init; }

    public string? NodeWait { get; init; }

    /// <summary>Empty for a real recovery.</summary>
    public IReadOnlyList<string> Rehearsed { get; init; } = [];

    public bool IsRehearsal => Rehearsed.Count > 0;

    /// <summary>The context that leads to the machine afterwards.</summary>
    public string Context => IsRehearsal ? $"{Name}-rehearsal" : Name;

    /// <summary>The same for two commands that recover the same data.</summary>
    public string Digest =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', Choices))), 0, 8);

    // With an equals sign, no value can pass for a flag.
    private IEnumerable<string> Choices
    {
        get
        {
            string[] before = Before is null ? [] : [$"--before={Before}"];
            return [Target, .. before, .. Rehearsed.Select(name => $"--rehearse={name}")];
        }
    }

    /// <summary>The words of a step that runs <c>swarmd recover</c>.</summary>
    public string[] StepOf(string function, params string[] flags) =>
        [function, .. Files.SelectMany(file => new[] { file.Flag, file.Content }), "--", .. Choices, .. flags];
}
