using System.Text.RegularExpressions;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Control.OffsiteBackups;

/// <summary>The built-in backup and restore commands for the official image of a database (BAK-40). Pure.</summary>
internal sealed partial class DumpPreset(string name, string closingLine, string directoryOption, Regex usualMount)
{
    private readonly string _script = ReadScript("common") + ReadScript(name);

    public static DumpPreset Postgres { get; } =
        new("postgres", "-- PostgreSQL database cluster dump complete", "PGDATA=", PostgresMount());

    public static DumpPreset MariaDb { get; } = new("mariadb", "-- Dump completed", "--datadir=", MariaDbMount());

    public string Name { get; } = name;

    public string ClosingLine => closingLine;

    public static DumpPreset? Named(string word) =>
        Array.Find([Postgres, MariaDb], preset => preset.Name.Equals(word, StringComparison.OrdinalIgnoreCase));

    /// <summary>The mount with the server's data directory; null if the spec does not tell.</summary>
    public Mount? DataMountOf(ServiceSpec spec)
    {
        var container = spec.Task?.Container ?? new ContainerSpec();
        var option = container.Env.Concat(container.Command).Concat(container.Args)
            .LastOrDefault(entry => entry.StartsWith(directoryOption, StringComparison.Ordinal));
        return BackupLabels.MountsOf(spec).Where(HoldsData).MaxBy(mount => mount.Target.Length);

        bool HoldsData(Mount mount)
        {
            var target = LocalMounts.Normalize(mount.Target);
            return option is null
                ? usualMount.IsMatch(target)
                : $"{option}/".StartsWith($"{directoryOption}{target}/", StringComparison.Ordinal);
        }
    }

    /// <summary>The shell command for "ready", "dump" or "load".</summary>
    public string CommandFor(string action, ServiceSpec spec)
    {
        var mounts = BackupLabels.MountsOf(spec).OrderBy(mount => mount.Target.Length).Select(ArgumentOf);
        return $"set -- {action} {string.Join(' ', mounts)}\n{_script}";

        string ArgumentOf(Mount mount)
        {
            var sign = BackupLabels.ModeOf(spec, mount) == BackupMode.Command ? '+' : '-';
            return $"'{sign}{mount.Target.Replace("'", @"'\''", StringComparison.Ordinal)}'";
        }
    }

    private static string ReadScript(string file)
    {
        using var reader = new StreamReader(typeof(DumpPreset).Assembly.GetManifestResourceStream($"{file}.sh")!);
        return reader.ReadToEnd().ReplaceLineEndings("\n");
    }

    [GeneratedRegex("^/var/lib/postgresql(/data|/[0-9]+(/docker)?)?$")]
    private static partial Regex PostgresMount();

    [GeneratedRegex("^/var/lib/mysql$")]
    private static partial Regex MariaDbMount();
}
