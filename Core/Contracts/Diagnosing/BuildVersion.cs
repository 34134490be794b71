using System.Reflection;

namespace SwarmOrleans.Contracts;

/// <summary>The version of this build.</summary>
public static class BuildVersion
{
    private const int CommitLength = 8;

    /// <summary>Such as 0.2.0.</summary>
    public static string Text { get; } = VersionOf(typeof(BuildVersion).Assembly).Split('+')[0];

    /// <summary>Such as 0.2.0+1a2b3c4d. Only swarmd and swarmctl have a commit, if built in a Git checkout.</summary>
    public static string WithCommit { get; } = ReadCommit();

    private static string ReadCommit()
    {
        var program = Assembly.GetEntryAssembly();
        if (program?.GetName().Name is not ("swarmd" or "swarmctl"))
        {
            return Text;
        }

        var version = VersionOf(program);
        return version[..Math.Min(version.Length, Text.Length + 1 + CommitLength)];
    }

    private static string VersionOf(Assembly assembly) =>
        assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion ?? "";
}
