using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Databases;

namespace SwarmOrleans.Control.Backups;

/// <summary>The built-in backup and restore commands for the official image of a database (BAK-40). Pure.</summary>
internal sealed class DumpPreset(string name, string closingLine, DatabaseKind kind)
{
    private readonly string _script =
        ReadScript("common") + ReadScript(name == "postgres" ? "postgres-login" : "mysql-common") + ReadScript(name);

    public static DumpPreset Postgres { get; } =
        new("postgres", "-- PostgreSQL database cluster dump complete", DatabaseKind.Postgres);

    public static DumpPreset MariaDb { get; } = new("mariadb", "-- Dump completed", DatabaseKind.MySql);

    public static DumpPreset MySql { get; } = new("mysql", "-- Dump completed", DatabaseKind.MySql);

    public string Name { get; } = name;

    public string ClosingLine => closingLine;

    public static DumpPreset? Named(string word) =>
        Array.Find([Postgres, MariaDb, MySql], known => known.Name.Equals(word, StringComparison.OrdinalIgnoreCase));

    /// <summary>The mount with the server's data directory; null if the spec does not tell.</summary>
    public Mount? DataMountOf(ServiceSpec spec) =>
        DatabaseSpecs.DataMountOf(spec.Task?.Container ?? new ContainerSpec(), kind, BackupLabels.MountsOf(spec));

    /// <summary>The shell command for an action of common.sh. Those of a load know their dump.</summary>
    public string CommandFor(string action, ServiceSpec spec, DumpContents? dump = null)
    {
        var mounts = BackupLabels.MountsOf(spec).OrderBy(mount => mount.Target.Length).Select(ArgumentOf);
        return $"set -- {action} {string.Join(' ', mounts)}\n" + ScriptFor(spec, dump);

        string ArgumentOf(Mount mount)
        {
            var sign = BackupLabels.ModeOf(spec, mount) == BackupMode.Command ? '+' : '-';
            return Quote($"{sign}{LocalMounts.Normalize(mount.Target)}");
        }
    }

    /// <summary>That command without its arguments.</summary>
    public string ScriptFor(ServiceSpec spec, DumpContents? dump) =>
        $"dump_version={Quote(dump?.ServerVersion ?? "")}\n"
        + $"dump_extensions={Quote(string.Join(' ', dump?.Extensions ?? []))}\n"
        + $"search_path={Quote(DumpLabels.SearchPathOf(spec) ?? "")}\n"
        + _script;

    public static string Quote(string text) => $"'{text.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    public static string ReadScript(string file)
    {
        using var reader = new StreamReader(typeof(DumpPreset).Assembly.GetManifestResourceStream($"{file}.sh")!);
        return reader.ReadToEnd().ReplaceLineEndings("\n");
    }
}
