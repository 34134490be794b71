using System.Reflection;

namespace SwarmOrleans.Contracts;

/// <summary>The version of this build.</summary>
public static class BuildVersion
{
    /// <summary>Such as 0.1.0.</summary>
    public static string Text { get; } =
        typeof(BuildVersion).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion.Split('+')[0] ?? "";
}
