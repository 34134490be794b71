using SwarmOrleans.Lab.Engines;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>More stand-ins like <see cref="DatabaseImages"/>, from what tests/run-extended has unpacked.</summary>
internal static class ServerImages
{
    private const string EntryPoint = "/bin/docker-entrypoint.sh";

    private const string StartMySql = """
        set -e
        options="--user=root --datadir=/var/lib/mysql --skip-name-resolve --performance-schema=off"
        if [ ! -e /var/lib/mysql/mysql ]; then
          "$@" $options --initialize-insecure
          "$@" $options --skip-networking &
          until mysql -e 'select 1'; do sleep 0.2; done
          mysql -e "alter user root@localhost identified by '$MYSQL_ROOT_PASSWORD'; create database initial"
          kill $!
          wait
        fi
        exec "$@" $options
        """;

    private static readonly string Artifacts = Path.Combine(BuiltPrograms.Repository, "artifacts");

    public static LabImage Postgres13 { get; } = CondaPostgres("13");

    public static LabImage Postgres14 { get; } = CondaPostgres("14");

    /// <summary>The last release of 17 whose psql lacks \restrict.</summary>
    public static LabImage UnpatchedPostgres17 { get; } = CondaPostgres("17.5");

    /// <summary>With TimescaleDB, pgvector and the contributed extensions.</summary>
    public static LabImage Postgres17 { get; } = DebianPostgres(17);

    /// <summary>With a later TimescaleDB, and without pgvector.</summary>
    public static LabImage Postgres18 { get; } = DebianPostgres(18);

    public static LabImage MariaDb11 { get; } = DatabaseImages.MariaDb with
    {
        Name = "mariadb11",
        Root = $"{Artifacts}/roots/mariadb-11",
        Files = [],
        Instructions = [.. DatabaseImages.MariaDb.Instructions, "ENV BASE=/usr PATH=/bin:/usr/bin:/usr/sbin"],
    };

    public static LabImage MySql { get; } = new("mysql")
    {
        Programs =
        [
            "busybox", $"{Artifacts}/mysql/bin/mysql", $"{Artifacts}/mysql/bin/mysqladmin",
            $"{Artifacts}/mysql/bin/mysqld", $"{Artifacts}/mysql/bin/mysqldump",
        ],
        Files = [$"{Artifacts}/mysql/share/mysql", $"{Artifacts}/mysql/lib/plugin/component_reference_cache.so"],
        Instructions = ["VOLUME /var/lib/mysql", $"""ENTRYPOINT ["{EntryPoint}"]""", """CMD ["mysqld"]"""],
        Scripts = new Dictionary<string, string> { [EntryPoint] = StartMySql },
    };

    private static LabImage CondaPostgres(string version)
    {
        return DatabaseImages.Postgres with
        {
            Name = $"postgres{version}",
            Programs = [.. DatabaseImages.Postgres18.Programs.Select(Moved)],
            Files = [.. DatabaseImages.Postgres18.Files.Select(Moved)],
        };

        string Moved(string path) => path.Replace("postgres-18", $"postgres-{version}", StringComparison.Ordinal);
    }

    private static LabImage DebianPostgres(int major) => DatabaseImages.Postgres with
    {
        Name = $"postgres{major}",
        Root = $"{Artifacts}/roots/postgres-{major}",
        Programs = ["busybox"],
        Files = [],
        Instructions = [.. DatabaseImages.Postgres.Instructions, $"ENV PATH=/bin:/usr/lib/postgresql/{major}/bin"],
    };
}
