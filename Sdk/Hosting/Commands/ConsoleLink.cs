namespace SwarmOrleans.Hosting.Commands;

/// <summary>A link to the web console that logs a browser in, once and within twelve hours.</summary>
internal static class ConsoleLink
{
    public const string Command = "open-console";

    public static async Task<ExecuteCommandResult> MakeAsync(SwarmResource swarm, Swarmctl swarmctl, CancellationToken cancellationToken)
    {
        var name = $"link-{Path.GetRandomFileName()[..8]}";
        var (succeeded, output) = await swarmctl.RunAsync(["access", "create", name, "--role", "operator", "--once", "--expires", "12h"], cancellationToken);
        if (!succeeded)
        {
            return CommandResults.Failure(output);
        }

        // What is behind the # is sent to no server.
        var link = $"http://{swarm.Nodes[0].ConsoleAddress}/login#{output.Trim()}";
        return CommandResults.Success(link, link, CommandResultFormat.Text, displayImmediately: true);
    }
}
