using System.Text.RegularExpressions;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Guarding;

/// <summary>Recognizes a database server by its command, and finds its data in the container (VOL-15). Pure.</summary>
internal static partial class DatabaseServers
{
    // The official images start their server if the command is only flags. These variables tell which it is.
    private static readonly (string Variable, string Program)[] Images =
    [
        ("PGDATA", "postgres"), ("MARIADB_VERSION", "mariadbd"), ("MYSQL_MAJOR", "mysqld"),
        ("MONGO_VERSION", "mongod"), ("REDIS_VERSION", "redis-server"), ("VALKEY_VERSION", "valkey-server"),
    ];

    /// <summary>Null if the command starts no known server, or if its data cannot be told.</summary>
    public static string? DataOf(IEnumerable<string> command, ContainerProgram container)
    {
        var lines = new CommandLines(container.Variables);
        foreach (var call in lines.CallsOf([.. command]))
        {
            var onlyPrints = call.Any(word => word is "--help" or "--version" or "-V" or "-C");
            if (!onlyPrints && DataOf(call, lines.Variables) is { Length: > 0 } path && !path.ContainsAny('$', '`'))
            {
                return LocalMounts.Normalize(Path.Combine(container.WorkingDirectory, path));
            }
        }

        return null;
    }

    /// <summary>Whether its image derives from a database's official one.</summary>
    public static bool HasServer(ContainerProgram container) =>
        Array.Exists(Images, image => container.Variables.ContainsKey(image.Variable));

    /// <summary>A path into the engine's directory of a volume, as that volume's name and the rest.</summary>
    public static string Canonical(string source) => VolumeDirectory().Replace(source, "$1");

    /// <summary>Redis hides its flags from the list of processes, so only its command can tell this.</summary>
    public static bool IsCache(ContainerProgram container) =>
        container.Command.Any(word => word.Contains("--save", StringComparison.Ordinal));

    /// <summary>The same script does the same in both, unless a variable gives each a place of its own.</summary>
    public static bool AreTwins(ContainerProgram first, ContainerProgram second, string data)
    {
        var differing = first.Variables.Where(own => second.Variables.GetValueOrDefault(own.Key) != own.Value);
        return first.Command.SequenceEqual(second.Command) && !differing.Any(own => NamesData(own.Value));

        bool NamesData(string value) =>
            LocalMounts.IsBind(value) ? LocalMounts.Normalize(value) == data : value == Path.GetFileName(data);
    }

    private static string? DataOf(string[] call, Dictionary<string, string> variables)
    {
        var program = call[0].StartsWith('-')
            ? Array.Find(Images, image => variables.ContainsKey(image.Variable)).Program
            : Path.GetFileName(call[0]);
        if (StartScript().Match(program ?? "") is { Success: true } script)
        {
            program = script.Groups[1].Value;
        }

        return program switch
        {
            "pg_ctl" when !call.Contains("start") => null,
            "postgres" or "postmaster" or "pg_ctl" =>
                ValueOf(call, "-D", "--pgdata", "data_directory") ?? variables.GetValueOrDefault("PGDATA"),
            "mysqld" or "mariadbd" or "mysqld_safe" or "mariadbd-safe" =>
                ValueOf(call, "--datadir", "-h") ?? "/var/lib/mysql",
            "mongod" => ValueOf(call, "--dbpath") ?? (call.Contains("--configsvr") ? "/data/configdb" : "/data/db"),
            "redis-server" or "valkey-server" => OfRedis(call),
            _ => null,
        };
    }

    private static string? OfRedis(string[] call)
    {
        var savesNothing = ValueOf(call, "--save") == "" && ValueOf(call, "--appendonly") != "yes";
        if (savesNothing || call.Contains("--sentinel") || call.Contains("[sentinel]"))
        {
            return null;
        }

        // Servers may share a directory if their files have other names, which a configuration file can set.
        var configuration = Array.Find(call, word => word.EndsWith(".conf", StringComparison.Ordinal));
        var file = ValueOf(call, "--dbfilename") ?? configuration?.Replace('/', '_') ?? "dump.rdb";
        return Path.Combine(ValueOf(call, "--dir") ?? ".", file);
    }

    public static string? ValueOf(string[] call, params string[] flags)
    {
        for (var i = call.Length - 1; i >= 0; i--)
        {
            var parts = call[i].Split('=', 2);
            if (flags.Contains(parts[0]))
            {
                return parts.Length == 2 ? parts[1] : call.ElementAtOrDefault(i + 1);
            }
        }

        return null;
    }

    [GeneratedRegex(@"^/.*/volumes/([^/]+)/_data(?=/|$)")]
    private static partial Regex VolumeDirectory();

    [GeneratedRegex(@"^(?:start|run)[-_](postgres|mysqld|mariadbd|mongod)(?:ql)?(?:\.sh)?$")]
    private static partial Regex StartScript();
}
