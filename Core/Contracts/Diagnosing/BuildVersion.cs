using System.Reflection;

namespace SwarmOrleans.Contracts;

/// <summary>The version of this build.</summary>
public static class BuildVersion
{
    private const int CommitLength = 8;

    private static readonly string Informational = typeof(BuildVersion).Assembly
        .GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion ?? "";

    /// <summary>Such as 0.2.0.</summary>
    public static string Text { get; } = Informational.Split('+')[0];

    /// <summary>Such as 0.2.0+1a2b3c4d. A build outside a Git checkout has no commit.</summary>
    public static string WithCommit { get; } =
        Informational[..Math.Min(Informational.Length, Text.Length + 1 + CommitLength)];
}
