using System.Reflection;
using System.Runtime.InteropServices;

namespace SwarmOrleans.Hosting.Programs;

/// <summary>The paths of <c>swarmd</c> and <c>swarmctl</c>, which the build records in the app host's assembly metadata.</summary>
/// <param name="Swarmd">The daemon.</param>
/// <param name="Swarmctl">The client.</param>
internal sealed record SwarmPrograms(string Swarmd, string Swarmctl)
{
    /// <summary>The directory of the runtime that the app host itself runs on: the programs need the same, and may not find it by themselves.</summary>
    public static string DotnetRoot { get; } = Path.GetFullPath(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "..", "..", ".."));

    /// <summary>Looks them up.</summary>
    /// <exception cref="DistributedApplicationException">They are not there; the message says why.</exception>
    public static SwarmPrograms Find(Assembly? appHost)
    {
        var noted = appHost?.GetCustomAttributes<AssemblyMetadataAttribute>().ToLookup(a => a.Key, a => a.Value);
        return new SwarmPrograms(Find(noted, "swarmd"), Find(noted, "swarmctl"));
    }

    /// <summary>The package's swarmctl, or on other systems the one on the PATH.</summary>
    public static string FindSwarmctl(Assembly? appHost) =>
        appHost?.GetCustomAttributes<AssemblyMetadataAttribute>().FirstOrDefault(a => a.Key == "swarmctl")?.Value is { } path && File.Exists(path) ? Path.GetFullPath(path) : "swarmctl";

    private static string Find(ILookup<string, string?>? noted, string program)
    {
        if (noted?[program].FirstOrDefault() is not { } path)
        {
            throw new DistributedApplicationException(
                $"AddSwarm cannot locate {program}: make sure that the app host's reference to SwarmOrleans.Hosting does not exclude build assets");
        }

        return File.Exists(path) ? Path.GetFullPath(path) : throw new DistributedApplicationException(
            $"AddSwarm needs the program {program}, and there is none for {RuntimeInformation.RuntimeIdentifier} at {path}: SwarmOrleans.Hosting includes it only for linux-x64");
    }
}
