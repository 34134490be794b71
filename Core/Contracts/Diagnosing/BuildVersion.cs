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

    /// <summary>Such as 0.2.0+1a2b3c4d. Only swarmd and swarmctl have a commit, if built in a Git checkout.</summary>
    public static string WithCommit { get; } =
        AppContext.GetData("SwarmOrleans.Commit") is string { Length: >= CommitLength } commit
            ? $"{Text}+{commit[..CommitLength]}"
            : Text;
}
