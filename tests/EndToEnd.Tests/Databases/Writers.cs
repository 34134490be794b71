using System.Globalization;
using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>
/// A client of the name db on every node. Each inserts five rows a second over one connection, and records those that
/// were acknowledged in a file that no power cut affects.
/// </summary>
internal sealed class Writers(TestLab lab)
{
    public const string Table = "create table commits (id uuid primary key default gen_random_uuid())";

    private const string Service = "patroni_writer";

    private const string Script = """
        server='host=db connect_timeout=5 keepalives_idle=10 keepalives_interval=5 tcp_user_timeout=30000'
        while sleep 1; do
          psql -qAt "$server" >> "/commits/$HOSTNAME" <<'SQL'
        insert into commits default values returning id, extract(epoch from now()) \watch 0.2
        SQL
        done
        """;

    private readonly string _directory = Path.Combine(lab.Directory, "commits");

    /// <summary>The time in the unit of <see cref="Commit.Began"/>. All hosts have this machine's clock.</summary>
    public static double Now => TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds() / 1000.0;

    /// <summary>Runs SQL through the name db, from a host's writer.</summary>
    public static Task<string> QueryAsync(Host host, string sql) =>
        host.InsideAsync(Service, $"""PGCONNECT_TIMEOUT=5 psql -h db -qAt -c "{sql}" """);

    /// <summary>Adds their service to a project on the client.</summary>
    public async Task AddToAsync(string project)
    {
        await Tools.RunAsync("install", "-d", "-m", "777", _directory);
        await File.WriteAllTextAsync(Path.Combine(_directory, "write.sh"), Script);
        await lab.Client.WriteAsync($"{project}/compose.override.yaml", $$$"""
            services:
              writer:
                build: .
                init: true
                restart: always
                command: bash /commits/write.sh
                hostname: "{{.Node.Hostname}}"
                environment: {PGPASSWORD: $DB_PASSWORD}
                volumes: ["{{{_directory}}}:/commits"]
                deploy:
                  mode: global
                  labels: {swarmorleans.backup: "off"}
            """);
    }

    public List<Commit> Acknowledged() => [.. lab.Hosts.SelectMany(AcknowledgedOn)];

    /// <summary>Waits until each of these hosts has made a commit that began after this call.</summary>
    public async Task UntilWritingAsync(IEnumerable<Host> hosts)
    {
        var start = Now;
        foreach (var host in hosts)
        {
            await Wait.UntilAsync(
                $"{host} writes", () => AcknowledgedOn(host).Exists(commit => commit.Began > start), seconds: 300);
        }
    }

    /// <summary>The most seconds between two commits of a host, of which the second began after this time.</summary>
    public double LongestGap(Host host, double since)
    {
        var commits = AcknowledgedOn(host);
        return commits.Zip(commits.Skip(1))
            .Where(pair => pair.Second.Began > since)
            .Max(pair => pair.Second.Began - pair.First.Began);
    }

    private List<Commit> AcknowledgedOn(Host host)
    {
        var file = Path.Combine(_directory, host.Name);
        if (!File.Exists(file))
        {
            return [];
        }

        // The last line is empty, or still being written.
        return
        [
            .. File.ReadAllText(file).Split('\n').SkipLast(1)
                .Where(line => line != "")
                .Select(line => line.Split('|'))
                .Select(fields => new Commit(fields[0], double.Parse(fields[1], CultureInfo.InvariantCulture))),
        ];
    }

    /// <summary>A row, and the Unix time at which its transaction began.</summary>
    internal sealed record Commit(string Id, double Began);
}
