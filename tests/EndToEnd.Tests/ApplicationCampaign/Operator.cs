using SwarmOrleans.Lab.Hosts;

namespace SwarmOrleans.Tests.EndToEnd.ApplicationCampaign;

/// <summary>Runs swarmctl on the client, through a context that names all managers.</summary>
internal sealed class Operator(TestLab lab, History history)
{
    private const string TimeoutSeconds = "240";

    /// <summary>The number of the last release that was attempted.</summary>
    public int Release { get; private set; }

    public async Task ConnectAsync()
    {
        var login = Path.Combine(lab.Directory, "login");
        await lab.Swarm.CtlAsync("login", "create", "campaign", "--directory", login);
        await lab.Swarm.CtlAsync("ingress", "enable");
        await lab.Client.RunAsync(
            "swarmctl",
            ["context", "create", "lab", "--use", "--login", login, .. lab.Hosts.Select(host => host.Swarmd.Address)]);
    }

    /// <returns>True if the command exited with 0.</returns>
    public async Task<bool> RunAsync(CommandKind command, Host host)
    {
        if (command == CommandKind.Release)
        {
            Release++;
            await Project.WriteAsync(lab.Client, Release);
        }

        string[] arguments = command switch
        {
            CommandKind.Release => ["compose", "--file", Project.ComposeFile, "up", "--build"],
            CommandKind.Drain => ["node", "drain", host.Name],
            CommandKind.DrainWithVolumes => ["node", "drain", host.Name, "--move-volumes"],
            CommandKind.MoveVolume => ["volume", "move", Project.Volume, "--to", host.Name, "--force"],
            _ => throw new ArgumentOutOfRangeException(nameof(command)),
        };
        history.Note($"swarmctl {string.Join(' ', arguments)}");
        var result = await lab.Client.TryAsync("timeout", ["--signal=KILL", TimeoutSeconds, "swarmctl", .. arguments]);
        var output = result.StandardError.Lines().TakeLast(result.IsSuccess ? 1 : 10);
        history.Note($"exit status {result.ExitCode}: {string.Join(" | ", output)}");
        return result.IsSuccess;
    }

    /// <summary>Undoes a drain, which may or may not have happened.</summary>
    public Task<bool> ActivateAsync(Host host) => history.ExpectAsync($"{host} can be activated", async () =>
    {
        var result = await lab.Client.TryAsync("swarmctl", "node", "activate", host.Name);
        return result.IsSuccess || result.StandardError.Contains("is already active", StringComparison.Ordinal);
    });
}
