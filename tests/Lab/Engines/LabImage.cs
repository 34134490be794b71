using System.Runtime.CompilerServices;

namespace SwarmOrleans.Lab.Engines;

/// <summary>An image made from busybox and other programs of this machine, so that no registry is needed.</summary>
public sealed record LabImage(string Name)
{
    private const string PostgresBin = "/usr/lib/postgresql/15/bin";

    private static readonly ConditionalWeakTable<TestLab, Dictionary<LabImage, Task<string>>> Archives = [];

    /// <summary>
    /// Busybox. Its command serves /www on port 80; /cgi-bin/who returns the host name and the client's address.
    /// </summary>
    public static LabImage Tiny { get; } = new("tiny")
    {
        Instructions = ["""CMD ["/bin/serve"]"""],
        Scripts = new Dictionary<string, string>
        {
            ["/bin/serve"] = "trap 'exit 0' TERM; httpd -f -p 0.0.0.0:80 -h /www & wait",
            ["/www/cgi-bin/who"] = """printf 'Content-Type: text/plain\r\n\r\n%s %s' "$(hostname)" "$REMOTE_ADDR" """,
        },
    };

    /// <summary>
    /// PostgreSQL 15, with psql, pg_isready and busybox. Mount a volume at /var/lib/postgresql/data.
    /// The user postgres needs the password in POSTGRES_PASSWORD, or none if that is not set.
    /// </summary>
    public static LabImage Postgres { get; } = new("postgres")
    {
        Programs =
        [
            "busybox", $"{PostgresBin}/initdb", $"{PostgresBin}/pg_dump", $"{PostgresBin}/pg_isready",
            $"{PostgresBin}/pg_dumpall", $"{PostgresBin}/postgres", $"{PostgresBin}/psql",
        ],
        Files =
        [
            "/usr/lib/postgresql/15/lib/dict_snowball.so", "/usr/lib/postgresql/15/lib/plpgsql.so",
            "/usr/share/postgresql/15", "/usr/share/zoneinfo/UTC",
        ],
        Instructions =
        [
            "USER postgres", "ENV PGUSER=postgres PGHOST=/tmp PGDATA=/var/lib/postgresql/data/15",
            """CMD ["/bin/start-postgres"]""",
        ],
        Scripts = new Dictionary<string, string>
        {
            // The rename makes the first start atomic. SIGINT is PostgreSQL's fast shutdown.
            ["/bin/start-postgres"] = """
                set -e
                if [ ! -e "$PGDATA" ]; then
                  rm -rf "$PGDATA.new"
                  echo "${POSTGRES_PASSWORD:-unused}" > /tmp/password
                  initdb --pgdata "$PGDATA.new" --pwfile /tmp/password --auth trust --no-sync
                  if [ "$POSTGRES_PASSWORD" ]; then method=scram-sha-256; else method=trust; fi
                  echo "host all all all $method" >> "$PGDATA.new/pg_hba.conf"
                  sync -f "$PGDATA.new"
                  mv "$PGDATA.new" "$PGDATA"
                  sync -f "$PGDATA"
                fi
                postgres -h '*' -k /tmp &
                trap 'kill -INT $!; wait $!; exit' TERM INT
                wait $!
                """,
        },
    };

    /// <summary>
    /// RabbitMQ with its management API on port 15672, for the user guest. Like the official image, it declares the
    /// volume /var/lib/rabbitmq.
    /// </summary>
    public static LabImage RabbitMq { get; } = new("rabbitmq")
    {
        Programs = ["busybox", "/usr/lib/erlang/bin/erl", "/usr/lib/rabbitmq/bin/rabbitmq-server"],
        Files = ["/usr/lib/erlang", "/usr/lib/rabbitmq"],
        Instructions =
        [
            "ENV HOME=/var/lib/rabbitmq RABBITMQ_LOGS=- LANG=C.UTF-8", "VOLUME /var/lib/rabbitmq",
            """CMD ["/bin/start-rabbitmq"]""",
        ],
        Scripts = new Dictionary<string, string>
        {
            ["/bin/start-rabbitmq"] = """
                mkdir -p /etc/rabbitmq /var/log/rabbitmq
                echo '[rabbitmq_management].' > /etc/rabbitmq/enabled_plugins
                echo 'loopback_users = none' > /etc/rabbitmq/rabbitmq.conf
                exec /usr/lib/rabbitmq/lib/rabbitmq_server-*/sbin/rabbitmq-server
                """,
        },
    };

    /// <summary>Programs, by name or path. They are copied with their libraries, and linked into /bin.</summary>
    public IReadOnlyList<string> Programs { get; init; } = ["busybox"];

    /// <summary>Files and directories that are copied to the same path, with the libraries that they need.</summary>
    public IReadOnlyList<string> Files { get; init; } = [];

    /// <summary>A directory whose content the image starts from, such as one of tests/unpack-root.sh.</summary>
    public string? Root { get; init; }

    /// <summary>Shell scripts by path.</summary>
    public IReadOnlyDictionary<string, string> Scripts { get; init; } = new Dictionary<string, string>();

    /// <summary>Dockerfile instructions that <c>docker import</c> accepts, such as CMD, ENV and USER.</summary>
    public IReadOnlyList<string> Instructions { get; init; } = [];

    /// <summary>The path of the root file system's archive, which is made once for each lab.</summary>
    internal Task<string> ArchiveAsync(TestLab lab)
    {
        var archives = Archives.GetOrCreateValue(lab);
        lock (archives)
        {
            if (!archives.TryGetValue(this, out var archive))
            {
                var root = Path.Combine(lab.Directory, $"image{archives.Count}");
                archive = Task.Run(() => RootFileSystem.ArchiveAsync(this, root));
                archives[this] = archive;
            }

            return archive;
        }
    }
}
