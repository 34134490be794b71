using System.Text.RegularExpressions;

namespace SwarmOrleans.Contracts.Databases;

/// <summary>Recognizes a database server by its command, and finds its data (VOL-15). Pure.</summary>
internal static partial class ServerCommands
{
    /// <summary>Null if the command starts no known server, or if its data cannot be told.</summary>
    public static string? DataOf(
        IEnumerable<string> command, IReadOnlyDictionary<string, string> variables, string workingDirectory)
    {
        var lines = new CommandLines(variables);
        foreach (var call in lines.CallsOf([.. command]))
        {
            if (DataOf(call, lines.Variables) is { Length: > 0 } path && !path.ContainsAny('$', '`'))
            {
                return LocalMounts.Normalize(Path.Combine(workingDirectory, path));
            }
        }

        return null;
    }

    /// <summary>The server that a call starts. With only flags, an official image starts its own.</summary>
    public static DatabaseKind? KindOf(string[] call, DatabaseKind? ofImage)
    {
        var program = Path.GetFileName(call[0]);
        var onlyPrints = call.Any(word => word is "--help" or "--version" or "-V" or "-C");
        if (onlyPrints || (program == "pg_ctl" && !call.Contains("start")))
        {
            return null;
        }

        if (StartScript().Match(program) is { Success: true } script)
        {
            program = script.Groups[1].Value;
        }

        return call[0].StartsWith('-') ? ofImage : DatabaseKind.All.FirstOrDefault(k => k.Programs.Contains(program));
    }

    /// <summary>Of two entries with one name, the later counts.</summary>
    public static Dictionary<string, string> VariablesOf(IEnumerable<string> environment)
    {
        var variables = new Dictionary<string, string>();
        foreach (var parts in environment.Select(variable => variable.Split('=', 2)))
        {
            variables[parts[0]] = parts.ElementAtOrDefault(1) ?? "";
        }

        return variables;
    }

    private static string? DataOf(string[] call, Dictionary<string, string> variables)
    {
        if (KindOf(call, DatabaseKind.OfVariables(variables)) is not { } kind)
        {
            return null;
        }

        if (kind == DatabaseKind.Redis)
        {
            return OfRedis(call);
        }

        var usual = kind.DataVariable is { } name ? variables.GetValueOrDefault(name) : kind.Home;
        return ValueOf(call, kind.DataFlags) ?? (call.Contains("--configsvr") ? "/data/configdb" : usual);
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
        return Path.Combine(ValueOf(call, DatabaseKind.Redis.DataFlags) ?? ".", file);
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

    [GeneratedRegex(@"^(?:start|run)[-_](postgres|mysqld|mariadbd|mongod)(?:ql)?(?:\.sh)?$")]
    private static partial Regex StartScript();
}
