using Grpc.Core;
using Grpc.Core.Interceptors;
using Microsoft.Extensions.Time.Testing;
using SwarmOrleans.Cli.Commands.Nodes;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Tests.Unit.CommandLine;

/// <summary>Runs <c>cluster recover</c> on a <see cref="ModelSwarm"/> that has lost machines.</summary>
internal sealed class LostSwarm(int size) : IDisposable
{
    public ModelSwarm Model { get; } = new(size);

    /// <summary>The members of the Raft group.</summary>
    public HashSet<string> Voters { get; } = [];

    public Dictionary<string, (long Term, long Index)> Logs { get; } = [];

    /// <summary>The machines that have a volume.</summary>
    public HashSet<string> Holders { get; } = [];

    public List<Service> Services { get; } = [];

    public List<SwarmTask> Tasks { get; } = [];

    public List<BackupInfo> Backups { get; } = [];

    /// <summary>The time of the target's last WAL upload.</summary>
    public Func<DateTimeOffset> LastUpload { get; set; } = () => DateTimeOffset.UnixEpoch;

    public bool Agrees { get; set; } = true;

    /// <summary>How many times <c>backup ls</c> still shows a download.</summary>
    public int DownloadPolls { get; set; }

    /// <summary>How many answers of a manager still come from its empty replica.</summary>
    public int EmptyAnswers { get; set; }

    public bool IsStuck { get; set; }

    public ModelMachine this[string name] => Model.Machines.Single(machine => machine.Name == name);

    public bool HasLeader => 2 * Voters.Count(name => this[name].Serves) > Voters.Count;

    private FakeTimeProvider Time => Model.Time;

    public async Task CreateAsync(params string[] managers)
    {
        await Model.CreateAsync(managers);
        foreach (var name in managers.Where(name => this[name].Role != NodeRole.Manager))
        {
            this[name].Role = null;
            this[name].Enroll(NodeRole.Manager, ModelSwarm.Id);
        }

        Voters.UnionWith(managers);
        Array.ForEach(managers, name => this[name].Facts["version"] = "0.6.0");
        Model.Machines.ForEach(machine => machine.Stored.Meta = new Meta());
        Model.Events.Clear();
    }

    public void Lose(params string[] names)
    {
        foreach (var name in names)
        {
            this[name].IsUp = false;
            this[name].HasSsh = false;
        }
    }

    public Task<int> RepairAsync() => new QuorumRepair(NewRun(), "prod", null, ConfirmAsync).RunAsync([]);

    public async Task<int> RecoverAsync(string machine, params string[] rehearsed)
    {
        var package = Path.Combine(Directory.CreateDirectory(Model.Contexts.Root).FullName, "new.deb");
        await File.WriteAllTextAsync(package, ModelSwarm.PackageText("0.6.0"), TestContext.Current.CancellationToken);
        var options = new RecoveryOptions("prod", SshUrl.Of(machine), "/target", [("--password-file", "secret")])
        {
            PackagePath = package,
            Rehearsed = rehearsed,
        };
        var recovery = new BackupRecovery(NewRun(), options, ConfirmAsync)
        {
            UseContext = () => Model.Contexts.Use("prod"),
        };
        return await recovery.RunAsync();
    }

    public void Dispose() => Model.Dispose();

    private Task ConfirmAsync(string question) => Agrees ? Task.CompletedTask : throw new CommandException(question);

    private MachineRun NewRun() => new(Model.Output, Model.Contexts, TestContext.Current.CancellationToken)
    {
        Time = Time,
        IsDryRun = Model.IsDryRun,
        OpenShell = (url, _, _) => Task.FromResult<IRootShell>(this[SshUrl.NameOf(url)] is { HasSsh: true } machine
            ? new Shell(this, machine)
            : throw new IOException("No route to host")),
        OpenSwarm = urls => ApiOf(new LostManager(this, this[SshUrl.NameOf(urls[0])])),
    };

    private CallInvoker ApiOf(LostManager manager) =>
        new LoopbackInvoker(manager, new ModelMaintenance(Model), new ModelManager(Model)).Intercept(manager);

    // The steps of recover.sh.
    private sealed class Shell(LostSwarm swarm, ModelMachine machine) : IRootShell
    {
        public async Task<bool> RunAsync(
            string[] words, Func<string, Task> onLine, Stream? input, CancellationToken cancellationToken)
        {
            if (words[0] == "reachable")
            {
                return true;
            }

            if (words[0] is "present_data" or "running_tasks")
            {
                foreach (var name in swarm.Holders.Contains(machine.Name) ? ["db"] : Array.Empty<string>())
                {
                    await onLine(name);
                }

                return true;
            }

            if (!await machine.RunAsync(words, onLine, input, cancellationToken))
            {
                return false;
            }

            foreach (var line in Apply(words[0] == "as_owner" ? words[2..] : words))
            {
                await onLine(line);
            }

            return true;
        }

        public void Dispose()
        {
        }

        private string[] Apply(string[] step)
        {
            switch (step[0])
            {
                case "run_recover":
                    var age = swarm.Time.GetUtcNow() - swarm.LastUpload();
                    return
                    [
                        $"cluster={ModelSwarm.Id}", "effect=db loses a day", "manager=ssh://m1",
                        $"last-write={swarm.LastUpload().ToUnixTimeSeconds()}", $"wal-age={(long)age.TotalSeconds}",
                        step.Contains("--rehearse=web") ? "" : "data=db", "worker=ssh://m2",
                    ];
                case "recover_swarm" when machine.Role is null:
                    swarm.Model.Events.Add($"{machine.Name} recovers");
                    swarm["m1"].IsRemoved = true;
                    machine.Enroll(NodeRole.Manager, ModelSwarm.Id);
                    Lead();
                    break;
                case "force_swarmd":
                    Assert.DoesNotContain(swarm.Model.Managers, other => other != machine && other.IsUp);
                    swarm.Model.Events.Add($"{machine.Name} forces");
                    Lead();
                    break;
                case "stop_swarmd":
                    machine.IsUp = false;
                    break;
                case "start_swarmd":
                    swarm.Voters.UnionWith(swarm.HasLeader ? [machine.Name] : []);
                    machine.IsUp = true;
                    break;
            }

            return [];
        }

        private void Lead()
        {
            swarm.Voters.Clear();
            swarm.Voters.Add(machine.Name);
            machine.IsUp = true;
        }
    }
}
