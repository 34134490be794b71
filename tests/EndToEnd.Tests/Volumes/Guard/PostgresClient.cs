using System.Collections.Concurrent;
using CliWrap;
using SwarmOrleans.Lab.Hosts;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>
/// Keeps a session open to every PostgreSQL container on a host's volume, commits rows, and records those that were
/// acknowledged. It runs on that host, so a partition does not interrupt it.
/// </summary>
internal sealed class PostgresClient : IAsyncDisposable
{
    private const string Inserts = """
        psql -qc 'create table if not exists orders (id text)' &&
        while sleep 0.05; do echo "insert into orders values (gen_random_uuid()) returning id;"; done |
        psql -qAt -v ON_ERROR_STOP=1
        """;

    private readonly Host _host;
    private readonly string _volume;
    private readonly ConcurrentQueue<string> _acknowledged = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _running;
    private string _lastError = "";

    public PostgresClient(Host host, string volume)
    {
        _host = host;
        _volume = volume;
        _running = RunAsync();
    }

    public int Commits => _acknowledged.Count;

    /// <summary>The most containers that were seen running on the volume at once.</summary>
    public int MostWriters { get; private set; }

    public async Task<string[]> ContainersAsync() =>
        (await _host.Engine.DockerAsync("ps", "--quiet", "--filter", $"volume={_volume}")).Lines();

    public async Task UntilCommitsAsync()
    {
        var before = Commits;
        try
        {
            await Wait.UntilAsync("the database commits", () => Commits > before + 20);
        }
        catch (LabException)
        {
            TestContext.Current.TestOutputHelper?.WriteLine($"the client's last error: {_lastError}");
            throw;
        }
    }

    /// <summary>The acknowledged rows that the running database lacks.</summary>
    public async Task<List<string>> FindLostAsync()
    {
        var acknowledged = _acknowledged.ToList();
        var container = (await ContainersAsync()).Single();
        var rows = await _host.Engine.DockerAsync("exec", container, "psql", "-Atc", "table orders");
        return [.. acknowledged.Except(rows.Lines())];
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running.ConfigureAwait(
            ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        _stop.Dispose();
    }

    private async Task RunAsync()
    {
        var sessions = new Dictionary<string, Task>();
        while (true)
        {
            var containers = await ContainersAsync();
            MostWriters = Math.Max(MostWriters, containers.Length);
            foreach (var container in containers.Where(id => sessions.GetValueOrDefault(id)?.IsCompleted != false))
            {
                sessions[container] = _host.Command("docker", "exec", container, "sh", "-c", Inserts)
                    .WithStandardOutputPipe(PipeTarget.ToDelegate(Record))
                    .WithStandardErrorPipe(PipeTarget.ToDelegate(line => _lastError = line))
                    .WithValidation(CommandResultValidation.None)
                    .ExecuteAsync(_stop.Token);
            }

            await Task.Delay(TimeSpan.FromMilliseconds(500), _stop.Token);
        }
    }

    // The engine prints its own errors to standard output too.
    private void Record(string line)
    {
        if (Guid.TryParse(line, out _))
        {
            _acknowledged.Enqueue(line);
        }
    }
}
