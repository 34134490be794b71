using System.Net.NetworkInformation;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Hosting;

namespace SwarmOrleans.AppHost;

/// <summary>Follows the start: ends with the lines that one needs next, or with the reason why there is no swarm.</summary>
internal sealed class StartReport(
    SwarmResource swarm,
    AppHostOptions options,
    ResourceNotificationService notifications,
    ResourceCommandService commands,
    ResourceLoggerService logs,
    IConfiguration configuration,
    IHostApplicationLifetime lifetime) : BackgroundService
{
    private const int ShownLines = 10;
    private const int MaxTries = 10;

    // A demo whose image cannot be pulled takes this long to fail, and retrying would only delay the report.
    private static readonly TimeSpan RetryWindow = TimeSpan.FromSeconds(30);

    // A node that never ran has no log that ends.
    private static readonly TimeSpan LogTimeout = TimeSpan.FromSeconds(2);

    /// <summary>A node ended before the swarm was ready.</summary>
    public bool HasFailed { get; private set; }

    /// <summary>Says which port another program has. Before the nodes start: then it is theirs.</summary>
    public static async Task WriteUsedPortAsync(AppHostOptions options)
    {
        var ports = Enumerable.Range(options.Port, options.Managers + options.Workers);
        if (IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Select(l => l.Port).Intersect(ports).Order().ToArray() is [var used, ..])
        {
            await Console.Error.WriteLineAsync($"Port {used} is in use. Waiting in case a previous swarm is still shutting down; to run a second swarm, pass --port.");
        }
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var done = CancellationTokenSource.CreateLinkedTokenSource(stoppingToken, lifetime.ApplicationStopping);
        try
        {
            var ready = notifications.WaitForResourceHealthyAsync(swarm.Name, done.Token);
            var ended = FirstEndedAsync(done.Token);
            if (!options.Restart && await Task.WhenAny(ready, ended) == ended)
            {
                await ReportFailureAsync(await ended, stoppingToken);
                return;
            }

            await ready;
            var texts = await Task.WhenAll(RunAsync("run-demo", done.Token), RunAsync("open-console", done.Token));
            await ReportAsync(demo: texts[0], console: texts[1]);
        }
        catch (OperationCanceledException)
        {
            // Asked to end while starting.
        }
        finally
        {
            await done.CancelAsync();
        }
    }

    // On a busy machine managers that have just started may elect another leader: until then nothing can be created.
    private async Task<string> RunAsync(string command, CancellationToken cancellationToken)
    {
        var began = TimeProvider.System.GetTimestamp();
        var result = await commands.ExecuteCommandAsync(swarm, command, cancellationToken);
        for (var tries = 1; !result.Success && tries < MaxTries && TimeProvider.System.GetElapsedTime(began) < RetryWindow; tries++)
        {
            await Task.Delay(TimeSpan.FromSeconds(1), cancellationToken);
            result = await commands.ExecuteCommandAsync(swarm, command, cancellationToken);
        }

        return result.Message ?? "";
    }

    private async Task<SwarmNodeResource> FirstEndedAsync(CancellationToken cancellationToken)
    {
        await foreach (var change in notifications.WatchAsync(cancellationToken))
        {
            if (change.Resource is SwarmNodeResource node && KnownResourceStates.TerminalStates.Contains(change.Snapshot.State?.Text ?? ""))
            {
                return node;
            }
        }

        throw new OperationCanceledException(cancellationToken);
    }

    private async Task ReportAsync(string demo, string console)
    {
        var dashboard = DashboardAddress.LoginUrl(configuration) is { } url ? $"\n  dashboard   {url}" : "";
        await Console.Out.WriteLineAsync($"""

            The swarm is ready: {Count(options.Managers, "manager")}, {Count(options.Workers, "worker")}. {demo}
            {dashboard}
              console     {console}
              swarmctl    {swarm.ClientCommand}
              docker      {swarm.DockerCommand}

            The link to the console logs a browser in once. Paste what follows "swarmctl" or "docker" into another terminal to drive the swarm. Ctrl-C here stops it.
            """);
    }

    private static string Count(int number, string what) => number == 1 ? $"1 {what}" : $"{number} {what}s";

    private async Task ReportFailureAsync(SwarmNodeResource node, CancellationToken cancellationToken)
    {
        await Console.Error.WriteLineAsync($"{node.Name} exited before the swarm was ready:\n  {string.Join("\n  ", await LastLinesAsync(node, cancellationToken))}");
        HasFailed = true;
        lifetime.StopApplication();
    }

    private async Task<IReadOnlyCollection<string>> LastLinesAsync(SwarmNodeResource node, CancellationToken cancellationToken)
    {
        var last = new Queue<string>();
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(LogTimeout);
        try
        {
            await foreach (var lines in logs.WatchAsync(node).WithCancellation(timeout.Token))
            {
                foreach (var line in lines.SelectMany(l => l.Content.Split('\n')).Where(l => !l.StartsWith("   at ", StringComparison.Ordinal)))
                {
                    last.Enqueue(line);
                    if (last.Count > ShownLines)
                    {
                        last.Dequeue();
                    }
                }
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // All that there was.
        }

        return last;
    }
}
