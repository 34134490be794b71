using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Databases;

namespace SwarmOrleans.Agent.Backups;

/// <summary>The shell commands that read and write the accounts in a data directory. See accounts.sh.</summary>
internal static class AccountScripts
{
    /// <summary>Their exit status if the image has no server for the directory.</summary>
    public const int NoServer = 3;

    /// <summary>They need a tmpfs here.</summary>
    public const string WorkDirectory = "/swarmorleans-accounts";

    public static bool Support(DatabaseKind kind) => kind == DatabaseKind.Postgres || kind == DatabaseKind.MySql;

    /// <param name="action">"read" or "write".</param>
    /// <param name="kind">Of the data directory.</param>
    /// <param name="data">Its path in the container.</param>
    /// <param name="service">Its flags may be needed to open the files.</param>
    public static string CommandOf(string action, DatabaseKind kind, string data, ContainerSpec service)
    {
        string[] arguments = [action, WorkDirectory, data, UpgradeLayout.FormerRoot + data, .. FlagsOf(service, kind)];
        var server = kind == DatabaseKind.Postgres ? "postgres-accounts" : "mysql-accounts";
        return $"set -- {string.Join(' ', arguments.Select(ServerScript.Quote))}\n{Read("accounts")}{Read(server)}";
    }

    // The flags of a start script may be its own.
    private static IEnumerable<string> FlagsOf(ContainerSpec service, DatabaseKind kind)
    {
        string[] words = [.. service.Command, .. service.Args];
        var program = Array.FindIndex(words, word => kind.Programs.Contains(Path.GetFileName(word)));
        return program >= 0 || words is [['-', ..], ..] ? words.Skip(program + 1) : [];
    }

    private static string Read(string name)
    {
        using var reader = new StreamReader(typeof(AccountScripts).Assembly.GetManifestResourceStream($"{name}.sh")!);
        return reader.ReadToEnd().ReplaceLineEndings("\n");
    }
}
