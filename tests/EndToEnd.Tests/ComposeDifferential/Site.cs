using System.Text.Json.Nodes;
using CliWrap.Buffered;
using SwarmOrleans.Contracts;
using SwarmOrleans.Lab.Hosts;

namespace SwarmOrleans.Tests.EndToEnd.ComposeDifferential;

/// <summary>The project on one host. Both hosts are driven and observed alike, through their engines.</summary>
/// <param name="host">It has an engine.</param>
/// <param name="program">The command that takes Compose's arguments.</param>
/// <param name="project">The first version of the file.</param>
internal sealed class Site(Host host, string program, Project project)
{
    public const int CommandSeconds = 120;

    private const string Probe = """
        for name; do
          case $(timeout 2 wget -qO- "http://$name/key" 2>&1 | tee "/tmp/answer-$name") in
            *'bad address'*) echo "$name unknown" ;;
            '' | *wget:* | *Terminated*) echo "$name unreachable" ;;
            *) echo "$name $(cat "/tmp/answer-$name")" ;;
          esac &
        done
        wait
        """;

    private readonly Dictionary<string, Container> _lastSeen = [];
    private int _migrationRuns;

    public Host Host => host;

    public Task WriteAsync(Project version) => host.WriteAsync($"{project.Name}/compose.yaml", version.ToString());

    public Task<BufferedCommandResult> ComposeAsync(string line, int seconds = CommandSeconds) =>
        host.TryAsync("bash", "-c", $"cd {project.Name} && timeout {seconds} {program} {line} < /dev/null");

    public async Task CleanUpAsync()
    {
        var result = await ComposeAsync("down -v");
        await Wait.UntilAsync(
            $"{host} has no containers after down -v: {result.StandardError}",
            async () => (await ContainersAsync()).Count == 0);
    }

    /// <summary>The containers of the project's services, whatever their state.</summary>
    public async Task<List<Container>> ContainersAsync()
    {
        using var engine = new HttpClient(UnixSocketHandler.To(host.PathOf("/run/docker.sock")));
        engine.BaseAddress = new Uri("http://localhost/containers/");
        var containers = new List<Container>();
        foreach (var listed in (await GetAsync(engine, "json?all=1")).AsArray())
        {
            if (listed!["Labels"]?[Project.KeyLabel] is not null)
            {
                containers.Add(new Container(await GetAsync(engine, $"{listed["Id"]}/json")));
            }
        }

        return [.. containers.OrderBy(container => container.Replica, StringComparer.Ordinal)];
    }

    /// <summary>The running containers.</summary>
    /// <exception cref="LabException">One of them is about to change, or does not serve yet.</exception>
    public async Task<List<Container>> SettledAsync()
    {
        var containers = await ContainersAsync();
        foreach (var container in containers.Where(container => container.Status is not ("exited" or "created")))
        {
            if (!container.IsRunning || !container.IsHealthy || !IsListening(container))
            {
                throw new LabException($"{container.Replica} on {host} is {container.Status}, and does not serve");
            }
        }

        return containers.FindAll(container => container.IsRunning);
    }

    /// <summary>Everything but the names. It changes nothing.</summary>
    public Dictionary<Fact, string> Observe(List<Container> running)
    {
        var facts = new Dictionary<Fact, string>();
        foreach (var container in running)
        {
            var replica = container.Replica;
            var last = _lastSeen.GetValueOrDefault(replica);
            if (!facts.TryAdd(new Fact(replica, Aspect.Container), ChangeOf(last, container)))
            {
                throw new LabException($"{replica} has two running containers on {host}");
            }

            var marks = container.Volumes.Order(StringComparer.Ordinal)
                .Select(path => $"{path}: {string.Join(' ', Read(FileOf(container, $"{path}/marks")))}");
            facts[new Fact(replica, Aspect.Volumes)] = string.Join("; ", marks);
            facts[new Fact(replica, Aspect.Layer)] = File.Exists(FileOf(container, "/marks")) ? Fact.Kept : Fact.Lost;
            facts[new Fact(replica, Aspect.Version)] = container.Version;
            facts[new Fact(replica, Aspect.Hostname)] = HostnameOf(last, container);
        }

        if (MigrationRuns().Skip(_migrationRuns).ToList() is { Count: > 0 } runs)
        {
            facts[new Fact(Project.MigrationKey, Aspect.Migration)] = string.Join(", ", runs);
        }

        return facts;
    }

    /// <summary>Which service answers at each name, as the first running container finds it.</summary>
    public async Task<Dictionary<Fact, string>> ResolveAsync(List<Container> running)
    {
        if (running.Count == 0)
        {
            return [];
        }

        string[] probe = ["sh", "-c", Probe, "sh", .. project.DnsNames];
        var output = await host.Engine.DockerAsync(["exec", running[0].Id, .. probe]);
        return output.Lines()
            .Select(line => line.Split(' ', 2))
            .ToDictionary(words => new Fact(words[0], Aspect.Name), words => words[1]);
    }

    /// <summary>Writes a mark to the layer and the volumes of each container, and remembers what it has seen.</summary>
    public void Mark(List<Container> running, string mark)
    {
        foreach (var container in running)
        {
            _lastSeen[container.Replica] = container;
            foreach (var directory in container.Volumes.Append(""))
            {
                File.AppendAllLines(FileOf(container, $"{directory}/marks"), [mark]);
            }
        }

        _migrationRuns = MigrationRuns().Length;
    }

    private static async Task<JsonNode> GetAsync(HttpClient engine, string path) =>
        JsonNode.Parse(await engine.GetStringAsync(new Uri(path, UriKind.Relative)))!;

    private static string ChangeOf(Container? last, Container container)
    {
        if (last?.Id != container.Id)
        {
            return Fact.New;
        }

        return last.StartedAt == container.StartedAt ? Fact.Untouched : Fact.Restarted;
    }

    private static string[] Read(string file) => File.Exists(file) ? File.ReadAllLines(file) : [];

    // Default host names differ between the hosts, so only their stability is compared.
    private string HostnameOf(Container? last, Container container)
    {
        if (project.Servers.Any(server => server.Hostname == container.Hostname))
        {
            return container.Hostname;
        }

        return last?.Hostname == container.Hostname ? Fact.Kept : Fact.New;
    }

    private string[] MigrationRuns() =>
        Read(host.PathOf($"/var/lib/docker/volumes/{project.Name}_{Project.Journal}/_data/runs"));

    private string FileOf(Container container, string path) => host.PathOf($"/proc/{container.ProcessId}/root{path}");

    private bool IsListening(Container container)
    {
        const string port80 = "00000000:0050 00000000:0000 0A";
        var sockets = File.ReadAllText(host.PathOf($"/proc/{container.ProcessId}/net/tcp"));
        return sockets.Contains(port80, StringComparison.Ordinal);
    }
}
