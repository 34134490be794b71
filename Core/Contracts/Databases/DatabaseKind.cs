using System.Text.RegularExpressions;

namespace SwarmOrleans.Contracts.Databases;

/// <summary>A database server that managers, agents and the SDK recognize. This is the only list of them.</summary>
internal sealed partial class DatabaseKind
{
    public const string PostgresData = "PGDATA";

    public static DatabaseKind Postgres { get; } = new()
    {
        Programs = ["postgres", "postmaster", "pg_ctl"],
        Images =
        [
            "postgres", "postgis", "timescaledb", "timescaledb-ha", "pgvector", "pgvecto-rs", "pgrouting",
            "pgautoupgrade",
        ],
        ImageVariables = [PostgresData],
        DataFlags = ["-D", "--pgdata", "data_directory"],
        DataVariable = PostgresData,
        DataFiles = ["PG_VERSION", "global"],
        Home = "/var/lib/postgresql",
    };

    /// <summary>MariaDB too.</summary>
    public static DatabaseKind MySql { get; } = new()
    {
        Programs = ["mysqld", "mariadbd", "mysqld_safe", "mariadbd-safe"],
        Images = ["mysql", "mariadb", "mysql-server", "percona", "percona-server"],
        ImageVariables = ["MARIADB_VERSION", "MYSQL_MAJOR"],
        DataFlags = ["--datadir", "-h"],
        DataFiles = ["ibdata1"],
        Home = "/var/lib/mysql",
    };

    public static DatabaseKind Mongo { get; } = new()
    {
        Programs = ["mongod"],
        Images = ["mongo", "mongodb-community-server"],
        ImageVariables = ["MONGO_VERSION"],
        DataFlags = ["--dbpath"],
        DataFiles = ["WiredTiger"],
        Home = "/data/db",
    };

    /// <summary>Valkey too.</summary>
    public static DatabaseKind Redis { get; } = new()
    {
        Programs = ["redis-server", "valkey-server"],
        Images = ["redis", "valkey"],
        ImageVariables = ["REDIS_VERSION", "VALKEY_VERSION"],
        DataFlags = ["--dir"],
    };

    public static IReadOnlyList<DatabaseKind> All { get; } = [Postgres, MySql, Mongo, Redis];

    public required string[] Programs { get; init; }

    /// <summary>The last part of the names of images whose default command is the server.</summary>
    public required string[] Images { get; init; }

    /// <summary>The official image sets one of these, and so does every image that derives from it.</summary>
    public required string[] ImageVariables { get; init; }

    public required string[] DataFlags { get; init; }

    public string? DataVariable { get; init; }

    /// <summary>Its data directory has all of these; null if it has no directory of its own.</summary>
    public string[]? DataFiles { get; init; }

    /// <summary>The official image has its data here or below; null if other programs use that path too.</summary>
    public string? Home { get; init; }

    public static DatabaseKind? OfVariables(IReadOnlyDictionary<string, string> variables) =>
        All.FirstOrDefault(kind => kind.ImageVariables.Any(variables.ContainsKey));

    public static bool IsInAnyHome(string path) =>
        All.Any(kind => kind.Home is { } home && $"{path}/".StartsWith($"{home}/", StringComparison.Ordinal));

    /// <summary>Whether a mount at this path has the data of the official image, or of timescaledb-ha.</summary>
    public bool IsUsualMount(string target)
    {
        var path = LocalMounts.Normalize(target);
        return path == Home || (this == Postgres && PostgresMount().IsMatch(path));
    }

    [GeneratedRegex("^(/var/lib/postgresql/(data|[0-9]+(/docker)?)|/home/postgres/pgdata(/data)?)$")]
    private static partial Regex PostgresMount();
}
