using SwarmOrleans.Lab.Engines;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>
/// Stand-ins for the official images. Like those, they fill an empty volume from their variables before they listen.
/// </summary>
internal static class DatabaseImages
{
    /// <summary>Where tests/unpack-mariadb.sh has put it.</summary>
    public static string MariaDbDirectory { get; } = Path.Combine(BuiltPrograms.Repository, "artifacts", "mariadb");

    public static LabImage Postgres { get; } = LabImage.Postgres with
    {
        Programs = [.. LabImage.Postgres.Programs.Union(["/usr/lib/postgresql/15/bin/pg_dumpall"])],
        Scripts = new Dictionary<string, string>
        {
            ["/bin/start-postgres"] = """
                set -e
                if [ ! -e "$PGDATA" ]; then
                  initdb --auth trust --no-sync --pwfile "$POSTGRES_PASSWORD_FILE"
                  echo "create database $POSTGRES_DB" | postgres --single postgres
                fi
                exec postgres -h '*' -k /tmp
                """,
        },
    };

    public static LabImage MariaDb { get; } = new("mariadb")
    {
        Files = [MariaDbDirectory],
        Instructions =
        [
            $"ENV BASE={MariaDbDirectory} PATH=/bin:{MariaDbDirectory}/bin LD_LIBRARY_PATH={MariaDbDirectory}/lib",
            """CMD ["/bin/start-mariadb"]""",
        ],
        Scripts = new Dictionary<string, string>
        {
            ["/bin/start-mariadb"] = """
                set -e
                mkdir -p /run/mysqld
                set -- --basedir="$BASE" --datadir=/var/lib/mysql --skip-name-resolve --innodb-log-file-size=8M
                : > /tmp/init.sql
                if [ ! -e /var/lib/mysql/mysql ]; then
                  mariadb-install-db "$@" --force --skip-test-db --auth-root-authentication-method=normal
                  printf '%s\n' "create database $MARIADB_DATABASE;" \
                    "alter user root@localhost identified by '$(cat "$MARIADB_ROOT_PASSWORD_FILE")';" > /tmp/init.sql
                fi
                exec "$BASE/sbin/mariadbd" "$@" --user=root --init-file=/tmp/init.sql
                """,
        },
    };
}
