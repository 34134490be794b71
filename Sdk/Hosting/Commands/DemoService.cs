using SwarmOrleans.Contracts;
using SwarmOrleans.Hosting.Client;

namespace SwarmOrleans.Hosting.Commands;

/// <summary>A demo service: three tasks that serve a page through a route, and log their node every second.</summary>
internal static class DemoService
{
    public const string Name = "demo";

    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan TaskTimeout = TimeSpan.FromSeconds(30), PageTimeout = TimeSpan.FromSeconds(15);

    // The start of the app host and a user's command may overlap, and would enable the proxy on different ports.
    private static readonly SemaphoreSlim Turn = new(1);

    /// <summary>Creates it, unless it is there, and waits for its tasks and its page.</summary>
    public static async Task<ExecuteCommandResult> RunAsync(SwarmResource swarm, Swarmctl swarmctl, SwarmClient client, CancellationToken cancellationToken)
    {
        await Turn.WaitAsync(cancellationToken);
        try
        {
            return await StartAsync(swarm, swarmctl, client, cancellationToken);
        }
        finally
        {
            Turn.Release();
        }
    }

    private static async Task<ExecuteCommandResult> StartAsync(SwarmResource swarm, Swarmctl swarmctl, SwarmClient client, CancellationToken cancellationToken)
    {
        var ports = SwarmBuilderExtensions.FreePorts(3);
        var (hasIngress, ingress) = await swarmctl.RunAsync(["ingress", "inspect", "--output", "json"], cancellationToken);

        // The user's own settings stay. All nodes share this machine's ports, so only one runs the proxy.
        if (hasIngress && InfoIn(ingress).SpecVersion == 0)
        {
            string[] enable =
            [
                "ingress", "enable", "--detach", "--output", "json", "--constraint", $"node.hostname=={swarm.Nodes[^1].Hostname}",
                "--listen-address", "127.0.0.1", "--http-port", $"{ports[0]}", "--https-port", $"{ports[1]}",
            ];
            (hasIngress, ingress) = await swarmctl.RunAsync(enable, cancellationToken);
        }

        return (hasIngress ? await CreateAsync(swarmctl, client, ports[2], cancellationToken) : ingress) is { } error
            ? CommandResults.Failure(error)
            : await WaitAsync(client, InfoIn(ingress).Spec, cancellationToken);
    }

    private static IngressInfo InfoIn(string output) => IngressInfo.Parser.ParseJson(Array.Find(output.Split('\n'), line => line.StartsWith('{')));

    // Returns the error, if any.
    private static async Task<string?> CreateAsync(Swarmctl swarmctl, SwarmClient client, int port, CancellationToken cancellationToken)
    {
        if (await client.TasksAsync(Name, cancellationToken) is not null)
        {
            return null;
        }

        if (await client.RunsProcessesAsync(cancellationToken) is not { } runsProcesses)
        {
            return "No manager responds.";
        }

        string[] create =
        [
            "service", "create", "--name", Name, "--image", "busybox", "--replicas", "3",
            "--env", "TASK={{.Task.Name}}", "--env", "NODE={{.Node.Hostname}}", .. DemoPage.Flags(runsProcesses, port),
        ];
        var (succeeded, output) = await swarmctl.RunAsync(create, cancellationToken);

        // Somebody else may have been faster.
        return succeeded || await client.TasksAsync(Name, cancellationToken) is not null ? null : output;
    }

    private static async Task<ExecuteCommandResult> WaitAsync(SwarmClient client, IngressSpec ingress, CancellationToken cancellationToken)
    {
        (ulong Desired, ulong Running)? tasks = null;
        if (!await UntilAsync(async () => (tasks = await client.TasksAsync(Name, cancellationToken)) is { } t && t.Running >= t.Desired, TaskTimeout, cancellationToken))
        {
            return CommandResults.Failure(
                $"Only {tasks?.Running ?? 0} of {tasks?.Desired ?? 0} tasks of the service {Name} run after {TaskTimeout.TotalSeconds} s; \"swarmctl service explain {Name}\" says why.");
        }

        var page = ingress.Enabled && await UntilAsync(() => DemoPage.IsServedAsync(ingress.HttpPort, cancellationToken), PageTimeout, cancellationToken)
            ? $" at http://{DemoPage.Host}:{ingress.HttpPort}/"
            : $", but its page does not answer; see \"swarmctl doctor\", \"swarmctl route ls\" and \"swarmctl service logs {Name}\".";
        return CommandResults.Success($"The service {Name} runs with {tasks?.Running} tasks{page}");
    }

    private static async Task<bool> UntilAsync(Func<Task<bool>> condition, TimeSpan timeout, CancellationToken cancellationToken)
    {
        for (var began = TimeProvider.System.GetTimestamp(); !await condition(); await Task.Delay(Poll, cancellationToken))
        {
            if (TimeProvider.System.GetElapsedTime(began) > timeout)
            {
                return false;
            }
        }

        return true;
    }
}
