using SwarmOrleans.Lab.Hosts;

namespace SwarmOrleans.Tests.EndToEnd.ApplicationCampaign;

/// <summary>Those who work on production and on previews while the operator's steps and their faults run.</summary>
internal sealed class Team(TestLab lab, Operator @operator, Site site, Ledger ledger, History history)
{
    private const int DockerPort = 2376;
    private const string Web = $"{Project.Name}_web";

    private readonly Member _ci = new(lab, history, "ci");
    private readonly Member _docker = new(lab, history, "docker");
    private ConsoleUser? _console;

    public static IReadOnlyList<string> Tools { get; } = ["restic", "wg", "wireguard-go"];

    /// <summary>The operator's managers, and a worker behind a home router.</summary>
    public static LabOptions LabOptions { get; } = CampaignRun.LabOptions with
    {
        Hosts = 4,
        Images = [Project.StreamedPostgres, Project.BaseImage],
        Uplinks = [Uplink.Flat, Uplink.Flat, Uplink.Flat, Uplink.Home],
        SwarmdFlags = ["--listen-web", ConsoleUser.Address, "--listen-docker-api", $"tcp://0.0.0.0:{DockerPort}"],
    };

    /// <summary>The second laptop.</summary>
    public Member Colleague { get; } = new(lab, history, "colleague");

    public Crashes Crashes { get; } = new(lab.Hosts[^1], @operator, history);

    public PreviewCheck PreviewCheck { get; } = new(lab, history);

    public async Task JoinAsync()
    {
        await lab.Swarm.CtlAsync("cluster", "update", "default", "--encrypt-traffic");
        await lab.Swarm.CtlAsync("grant", "add", "pr-*", "--host", $"*.{Preview.Domain}");
        await _ci.JoinAsync("--stack", "pr-*");
        await Colleague.JoinAsync();
        await _docker.JoinAsync();
        var token = await lab.Swarm.CtlAsync("access", "create", "console", "--role", "operator");
        _console = new ConsoleUser(lab, history, token.Trim());
        await Crashes.DeployAsync(lab.Client);
    }

    public Task RunAsync(CancellationToken cancellationToken) => Task.WhenAll(
    [
        _ci.KeepWorkingAsync(RunJobAsync, cancellationToken),
        Colleague.KeepWorkingAsync(UseLaptopAsync, cancellationToken),
        _docker.KeepWorkingAsync(UseDockerAsync, cancellationToken),
        new Member(lab, history, "console").KeepWorkingAsync(UseConsoleAsync, cancellationToken),
        .. lab.Managers.Select(proxy => new ProtectionWatch(lab, history, proxy).RunAsync(cancellationToken)),
    ]);

    private async Task<bool> RunJobAsync(int turn)
    {
        await Preview.WriteAsync(_ci, turn);
        var command = turn % 3 == 2 ? "down --volumes" : "up";
        var hasSucceeded = await _ci.RunAsync($"swarmctl compose -p {Preview.Stacks[turn % 2]} {command}");
        await _ci.RunAsync(PreviewCheck.Mistakes[turn % PreviewCheck.Mistakes.Count]);
        await PreviewCheck.RunAsync();
        return hasSucceeded;
    }

    private async Task<bool> UseLaptopAsync(int turn)
    {
        await Preview.WriteAsync(Colleague, turn);
        if (turn % 2 == 1)
        {
            return await Colleague.RunAsync($"swarmctl compose -p pr-1 {(turn % 4 == 1 ? "up" : "rollback")}");
        }

        var order = site.NextOrder();
        var sql = $"insert into orders values ({order})";
        var isStored = await Colleague.RunAsync($"swarmctl exec {Project.Name}_db -- psql -c '{sql}'");
        if (isStored)
        {
            ledger.Acknowledge(order);
        }

        return isStored;
    }

    private Task<bool> UseDockerAsync(int turn)
    {
        var docker = $"DOCKER_CERT_PATH=login docker --tlsverify --host {ManagerFor(turn).Address}:{DockerPort}";
        var change = turn % 2 == 0 ? $"--label-add turn={turn} {Web}" : "--force pr-2_web";
        return _docker.RunAsync($"{docker} service update --detach --no-resolve-image {change}");
    }

    private Task<bool> UseConsoleAsync(int turn) => turn % 2 == 0
        ? _console!.ChangeAsync(ManagerFor(turn), Web, "scale", turn % 4 == 0 ? "3" : "2")
        : _console!.ChangeAsync(ManagerFor(turn), "pr-1_web", "restart");

    private Host ManagerFor(int turn) => lab.Managers[turn % lab.Managers.Count];
}
