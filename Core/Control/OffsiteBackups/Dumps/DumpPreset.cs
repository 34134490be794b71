using System.Text.RegularExpressions;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Control.OffsiteBackups;

/// <summary>The built-in backup and restore commands for the official image of a database (BAK-40). Pure.</summary>
internal sealed partial class DumpPreset(string name, string closingLine, string directoryOption, Regex usualMount)
{
    private readonly string _script =
        ReadScript("common") + (name == "postgres" ? "" : ReadScript("mysql-common")) + ReadScript(name);

    public static DumpPreset Postgres { get; } =
        new("postgres", "-- PostgreSQL database cluster dump complete", "PGDATA=", PostgresMount());

    public static DumpPreset MariaDb { get; } = new("mariadb", "-- Dump completed", "--datadir=", MariaDbMount());

    public static DumpPreset MySql { get; } = new("mysql", "-- Dump completed", "--datadir=", MariaDbMount());

    public string Name { get; } = name;

    public string ClosingLine => closingLine;

    public static DumpPreset? Named(string word) =>
        Array.Find([Postgres, MariaDb, MySql], known => known.Name.Equals(word, StringComparison.OrdinalIgnoreCase));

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

    /// <summary>The shell command for an action of common.sh. Those of a load know their dump.</summary>
    public string CommandFor(string action, ServiceSpec spec, DumpContents? dump = null)
    {
        var mounts = BackupLabels.MountsOf(spec).OrderBy(mount => mount.Target.Length).Select(ArgumentOf);
        return $"set -- {action} {string.Join(' ', mounts)}\n"
            + $"dump_version={Quote(dump?.ServerVersion ?? "")}\n"
            + $"dump_extensions={Quote(string.Join(' ', dump?.Extensions ?? []))}\n"
            + $"search_path={Quote(DumpLabels.SearchPathOf(spec) ?? "")}\n"
            + _script;

        string ArgumentOf(Mount mount)
        {
            var sign = BackupLabels.ModeOf(spec, mount) == BackupMode.Command ? '+' : '-';
            return Quote($"{sign}{LocalMounts.Normalize(mount.Target)}");
        }
    }

    private static string Quote(string text) => $"'{text.Replace("'", @"'\''", StringComparison.Ordinal)}'";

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
