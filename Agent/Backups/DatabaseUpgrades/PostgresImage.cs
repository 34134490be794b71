using System.Text.RegularExpressions;
using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Databases;

namespace SwarmOrleans.Agent.Backups;

/// <summary>The PostgreSQL server that a spec would run. Pure.</summary>
/// <param name="Major">Its major version.</param>
/// <param name="Data">Its data directory.</param>
/// <param name="Volumes">The VOLUME paths of its image.</param>
internal sealed partial record PostgresImage(uint Major, string Data, IReadOnlyList<string> Volumes)
{
    /// <summary>Nothing that could convert the data runs before the server.</summary>
    public bool StartsPlainly { get; init; }

    /// <summary>Its C library, such as "glibc 2.36" or "musl"; empty if it does not tell.</summary>
    public string Library { get; init; } = "";

    /// <summary>The code name of its distribution's release, such as "bookworm"; empty for none.</summary>
    public string Release { get; init; } = "";

    /// <summary>Of a PG_VERSION file, or of what "postgres --version" prints.</summary>
    public static uint? MajorIn(string? text) =>
        uint.TryParse(Version().Match(text ?? "").Groups[1].Value, out var major) ? major : null;

    /// <summary>Whether an entry point works as the official one does, whose messages mention pg_upgrade.</summary>
    public static bool OnlyInitializes(string script)
    {
        var code = Prose().Replace(script, "");
        string[] marks = ["PG_VERSION", "initdb", "exec \"$@\""];
        return marks.All(mark => code.Contains(mark, StringComparison.Ordinal)) && !Conversion().IsMatch(code);
    }

    /// <summary>The mount that would have a path; null if the container or a new volume of its image would.</summary>
    public Mount? HolderOf(ContainerSpec spec, string path)
    {
        var mounts = spec.Mounts.Where(mount => !AnonymousVolumes.IsFromImage(mount) || Volumes.Contains(mount.Target));
        var holder = DatabaseSpecs.HolderOf(mounts, path);
        var isHidden = holder is not null && VolumeAbove(path)?.Length > LocalMounts.Normalize(holder.Target).Length;
        return isHidden ? null : holder;
    }

    public string? VolumeAbove(string path) =>
        Volumes.Where(volume => DatabaseSpecs.IsWithin(path, volume)).MaxBy(volume => volume.Length);

    [GeneratedRegex(@"^(?:postgres \(PostgreSQL\) )?([0-9]{1,3})")]
    private static partial Regex Version();

    [GeneratedRegex(@"^[ \t]*#.*|\bcat (?:>&2 )?<<-?'?(\w+)'?\n(?s:.*?)^\t*\1$", RegexOptions.Multiline)]
    private static partial Regex Prose();

    [GeneratedRegex(@"upgrad|migrat|pg_dump|pg_basebackup|\bmv\s|\brm -\w*r", RegexOptions.IgnoreCase)]
    private static partial Regex Conversion();
}
