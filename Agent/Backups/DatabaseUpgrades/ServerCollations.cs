using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Backups;

/// <summary>Asks a running PostgreSQL which of its databases sort text with a library of the image.</summary>
internal static class ServerCollations
{
    // Servers before version 15 record no versions.
    private const string Script = """
        export PGUSER="${POSTGRES_USER:-$(cat "${POSTGRES_USER_FILE:-/dev/null}")}" PGCLIENTENCODING=UTF8
        export PGUSER="${PGUSER:-postgres}" PGCONNECT_TIMEOUT=10 PGAPPNAME=swarmorleans
        unset PGHOSTADDR PGSERVICE
        query() { psql --no-psqlrc --no-password -qAt -d template1 -c "$1"; }
        login=open
        if ! number=$(query 'show server_version_num'); then
          login=password
          export PGPASSWORD="${POSTGRES_PASSWORD:-$(cat "${POSTGRES_PASSWORD_FILE:-/dev/null}")}"
          number=$(query 'show server_version_num')
        fi
        versions="'', ''"
        provider="'c'"
        if [ "$number" -ge 150000 ]; then
          versions="coalesce(datcollversion, ''), coalesce(pg_database_collation_actual_version(oid), '')"
          provider=datlocprovider
        fi
        query "select concat_ws(chr(9), datname, $versions, current_user, '$login') from pg_database
          where datallowconn and datconnlimit <> -2 and datname !~ '[[:cntrl:]]'
          and ($provider = 'i' or ($provider = 'c' and datcollate not in ('C', 'POSIX'))) order by datname"
        """;

    /// <returns>Null if the server does not answer.</returns>
    public static async Task<List<DatabaseCollation>?> ReadAsync(
        ContainerShell shell, string taskId, CancellationToken cancellationToken)
    {
        var (status, output, _) = await shell.RunAsync(Script, cancellationToken);
        if (status != 0)
        {
            return null;
        }

        var databases = new List<DatabaseCollation>();
        foreach (var line in output.Split('\n'))
        {
            if (line.Split('\t') is [var name, var recorded, var actual, var user, var login])
            {
                databases.Add(new DatabaseCollation
                {
                    TaskId = taskId,
                    Database = name,
                    RecordedVersion = recorded,
                    ActualVersion = actual,
                    User = user,
                    NeedsPassword = login == "password",
                });
            }
        }

        return databases;
    }
}
