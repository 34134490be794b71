using SwarmOrleans.Hosting.Client;

namespace SwarmOrleans.Hosting.Commands;

/// <summary>A demo service: three tasks that log their node every second.</summary>
internal static class DemoService
{
    public const string Name = "demo";

    private const string Script = "trap 'exit 0' TERM; while :; do echo \"$TASK runs on $NODE\"; sleep 1 & wait $!; done";

    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(30);

    /// <summary>Creates it, unless it is there, and waits until its tasks run.</summary>
    public static async Task<ExecuteCommandResult> RunAsync(Swarmctl swarmctl, SwarmClient client, CancellationToken cancellationToken)
    {
        if (await client.TasksAsync(Name, cancellationToken) is null)
        {
            string[] create =
            [
                "service", "create", "--name", Name, "--image", "busybox", "--replicas", "3",
                "--env", "TASK={{.Task.Name}}", "--env", "NODE={{.Node.Hostname}}",
                "--command", "sh", "--args", "-c", "--args", Script,
            ];
            var (succeeded, output) = await swarmctl.RunAsync(create, cancellationToken);

            // Somebody else may have been faster.
            if (!succeeded && await client.TasksAsync(Name, cancellationToken) is null)
            {
                return CommandResults.Failure(output);
            }
        }

        var began = TimeProvider.System.GetTimestamp();
        while (true)
        {
            var tasks = await client.TasksAsync(Name, cancellationToken);
            if (tasks is { } t && t.Running >= t.Desired)
            {
                return CommandResults.Success($"The service {Name} runs with {t.Running} tasks.");
            }

            if (TimeProvider.System.GetElapsedTime(began) > CallTimeout)
            {
                return CommandResults.Failure(
                    $"Only {tasks?.Running ?? 0} of {tasks?.Desired ?? 0} tasks of the service {Name} run after {CallTimeout.TotalSeconds} s; \"swarmctl service explain {Name}\" says why.");
            }

            await Task.Delay(Poll, cancellationToken);
        }
    }
}
