using SwarmOrleans.Compose.Projects;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Compose.Shipping;

/// <summary>
/// Earlier clients on Windows recorded <c>./data/db</c> as <c>./data\db</c>, and derived the volume's name from that.
/// Such a source keeps its spelling, and so its volume.
/// </summary>
internal static class WindowsNames
{
    /// <summary>
    /// Settles in <paramref name="record"/> the spelling of each source that is stored with backslashes.
    /// </summary>
    public static void Keep(Project project, MountRecord stored, MountRecord record, IEnumerable<ServiceSpec> deployed)
    {
        var literal = MountsOf(project.Stack.Services)
            .Where(m => m.Type == Mount.Types.Type.Bind)
            .Select(m => BindMount.RelativeName(project.Directory, m.Source))
            .ToList();
        var mounted = MountsOf(deployed).Select(m => m.Source).ToHashSet(StringComparer.Ordinal);
        foreach (var spelling in stored.Sources.Where(HasBackslash).Except(literal).ToList())
        {
            var name = ProjectPaths.NameOf(spelling[2..], '\\');
            if (stored[name] is null || IsPreferred(spelling, name))
            {
                record.KeepSpelling(name, spelling);
            }
            else
            {
                record.Forget(spelling);
            }
        }

        // A project that was deployed from both kinds of system has two volumes.
        bool IsPreferred(string spelling, string name)
        {
            if (mounted.Contains(MountShipper.NameOf(project.Name, name)))
            {
                return false;
            }

            return mounted.Contains(MountShipper.NameOf(project.Name, spelling)) || OperatingSystem.IsWindows();
        }
    }

    private static bool HasBackslash(string source) =>
        source.StartsWith("./", StringComparison.Ordinal) && source.Contains('\\', StringComparison.Ordinal);

    private static IEnumerable<Mount> MountsOf(IEnumerable<ServiceSpec> services) =>
        services.SelectMany(s => s.Task.Container?.Mounts ?? []);
}
