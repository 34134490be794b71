using SwarmOrleans.Lab.Engines;
using SwarmOrleans.Lab.Hosts;

namespace SwarmOrleans.Tests.EndToEnd.ApplicationCampaign;

/// <summary>The application's source: routed services, a migration, PostgreSQL, uploads and a job.</summary>
internal static class Project
{
    public const string Name = "shop";
    public const string Volume = "shop_data";
    public const string Domain = "shop.test";
    public const string UploadsVolume = "shop_uploads";
    public const string UploadsDomain = "files.shop.test";

    /// <summary>What a server answers with if its migration has failed. No such server may start.</summary>
    public const int UnmigratedRelease = -1;

    // The database takes five seconds to stop, as one with a large checkpoint does. It avoids a team's worker.
    private const string Compose = """
        x-client: &client
          PGHOST: db
          PGUSER: postgres
          PGCONNECT_TIMEOUT: "3"

        services:
          web:
            build: .
            restart: unless-stopped
            environment: *client
            depends_on:
              migrate: {condition: service_completed_successfully}
            deploy:
              replicas: 2
              labels:
                swarmorleans.route: shop.test:80,plain-http

          migrate:
            image: base
            restart: "no"
            environment: *client
            command:
              - psql
              - --command
              - >-
                create table if not exists orders (id int primary key);
                create table if not exists reports (at bigint);
                create table if not exists migrations (release int);
                insert into MIGRATIONS values (RELEASE)
            depends_on:
              db: {condition: service_healthy}

          report:
            image: base
            init: true
            environment: *client
            command:
              - sh
              - -c
              - until psql -c 'insert into reports select extract(epoch from now())'; do sleep 2; done
            deploy:
              mode: replicated-job
              labels:
                swarmorleans.schedule: "* * * * *"

          db:
            image: postgres
            restart: unless-stopped
            command:
              - sh
              - -c
              - start-postgres & trap 'sleep 5; kill $$!; wait $$!; exit' TERM; wait $$!
            stop_grace_period: 30s
            deploy: {placement: {constraints: [node.hostname != h3]}}
            volumes: ["data:/var/lib/postgresql/data"]
            healthcheck:
              test: pg_isready -h 127.0.0.1
              interval: 3s
              start_period: 5m

          files:
            image: base
            restart: unless-stopped
            init: true
            command: httpd -f -p 0.0.0.0:80 -h /www
            configs: [{source: upload, target: /www/cgi-bin/app, mode: 0755}]
            volumes: ["uploads:/uploads"]
            deploy:
              placement: {constraints: [node.hostname != h3]}
              labels:
                swarmorleans.route: files.shop.test:80,plain-http

        configs:
          upload: {file: ./upload}

        volumes:
          data:
          uploads:
        """;

    // Answers as the application does, and only after the file and its name are on the disk.
    private const string Upload = """
        #!/bin/sh
        if [ "$REQUEST_METHOD" = POST ]; then
          file=/uploads/$QUERY_STRING
          echo "$QUERY_STRING" > "$file.new" && sync "$file.new" && mv "$file.new" "$file.txt" && sync /uploads &&
            numbers=$QUERY_STRING
        else
          numbers=$(find /uploads -name '*.txt' -exec cat {} +)
        fi || exec printf 'Status: 500 Internal Server Error\r\n\r\n'
        printf 'Content-Type: text/plain\r\n\r\n1\n%s\n' "$numbers"
        """;

    private const string Dockerfile = """
        FROM base
        COPY app /www/cgi-bin/app
        CMD ["sh", "-c", "trap 'exit 0' TERM; httpd -f -p 0.0.0.0:80 -h /www & wait"]
        """;

    // Answers with its release and the rows, and only after psql has reported the commit.
    private const string App = """
        #!/bin/sh
        if [ "$REQUEST_METHOD" = POST ]; then
          sql="insert into orders values ($QUERY_STRING) returning id"
        else
          sql="table $QUERY_STRING"
        fi
        if rows=$(psql -qAtc "$sql" 2>&1); then
          printf 'Content-Type: text/plain\r\n\r\n%s\n%s\n' RELEASE "$rows"
        else
          printf 'Status: 500 Internal Server Error\r\n\r\n%s\n' "$rows"
        fi
        """;

    public static LabImage BaseImage { get; } = new("base")
    {
        Programs = ["busybox", "/usr/lib/postgresql/15/bin/psql"],
    };

    /// <summary>With the tools of continuous backups.</summary>
    public static LabImage StreamedPostgres { get; } = LabImage.Postgres with
    {
        Programs =
        [
            .. LabImage.Postgres.Programs,
            "/usr/lib/postgresql/15/bin/pg_basebackup",
            "/usr/lib/postgresql/15/bin/pg_receivewal",
        ],
    };

    /// <summary>Writes the source of a release, with the defect that its kind of command stands for.</summary>
    public static async Task WriteAsync(Host client, int release, CommandKind kind = CommandKind.Release)
    {
        var failsToMigrate = kind == CommandKind.FailingMigration;
        var compose = Compose
            .Replace("RELEASE", $"{release}", StringComparison.Ordinal)
            .Replace("MIGRATIONS", failsToMigrate ? "misspelt" : "migrations", StringComparison.Ordinal);
        await client.WriteAsync($"{Name}/compose.yaml", compose);
        await client.WriteAsync($"{Name}/upload", Upload);
        var crash = kind == CommandKind.FailingRelease ? "\nCMD [\"false\"]" : "";
        await client.WriteAsync($"{Name}/Dockerfile", Dockerfile + crash);
        var app = App.Replace("RELEASE", $"{(failsToMigrate ? UnmigratedRelease : release)}", StringComparison.Ordinal);
        if (kind == CommandKind.ReleaseWithErrors)
        {
            app = app.Replace("psql", "psql --dbname misspelt", StringComparison.Ordinal);
        }

        await client.WriteAsync($"{Name}/app", app, executable: true);
    }
}
