using Grpc.Core;
using Microsoft.Extensions.Time.Testing;
using SwarmOrleans.Cli.Commands.Nodes;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Tests.Unit.CommandLine;

/// <summary>Runs the commands on the machines m1, m2 and so on, in virtual time.</summary>
internal sealed class ModelSwarm : IDisposable
{
    public const string Id = "ours";
    public const string Broken = "0.9.0";

    private readonly string _directory = Directory.CreateTempSubdirectory("machines-").FullName;
    private int _stepsLeft = int.MaxValue;
    private string _laptop = "";

    public ModelSwarm(int size) =>
        Machines = [.. Enumerable.Range(1, size).Select(number => new ModelMachine($"m{number}", this))];

    public List<ModelMachine> Machines { get; }

    public IEnumerable<ModelMachine> Managers => Machines.Where(machine => machine.Role == NodeRole.Manager);

    public List<string> Events { get; } = [];

    public FakeTimeProvider Time { get; } = new SkippingTime();

    public ContextStore Contexts => new(Path.Combine(_directory, _laptop));

    public RebootLease? Lease { get; set; }

    /// <summary>How long tasks take to serve after a boot.</summary>
    public TimeSpan StartTime { get; set; } = TimeSpan.FromSeconds(40);

    public DateTimeOffset ServesFrom { get; set; }

    /// <summary>The destinations for which ssh was told to insist on a known host key.</summary>
    public HashSet<string> StrictUrls { get; } = [];

    public StringWriter Output { get; } = new();

    public TrafficEncryption Traffic { get; } = new();

    public UnlockKey? Key { get; set; }

    public bool IsDryRun { get; set; }

    /// <summary>If set, it is <c>--package</c> in place of a local file.</summary>
    public string? Url { get; set; }

    /// <summary>The user's answers to <c>node add</c>; null without a terminal.</summary>
    public Func<string, Task<bool>>? Ask { get; set; }

    public ModelWebServer Web { get; } = new();

    public Func<Problem[]> Problems { get; set; } = () => [];

    /// <summary>Those besides the one that every swarm runs.</summary>
    public List<Service> Services { get; } = [];

    public List<Finding> Findings { get; } = [];

    public List<VolumeRestore> Restores { get; } = [];

    public static string BuildIn(string package) => new Fields(package.Split('\n'), ':')["Version"];

    /// <summary>An archive whose control member is plain text.</summary>
    public static string PackageText(string version)
    {
        var control = $"Package: swarmorleans\nArchitecture: amd64\nVersion: {version}\nDepends: libc6 (>= 2.34)\n";
        return "!<arch>\n" + Member("debian-binary", "2.0") + Member("control.tar", control)
            + Member("data.tar", "xx");

        static string Member(string name, string text) =>
            $"{name,-48}{text.Length,-10}`\n{text}{new string('\n', text.Length % 2)}";
    }

    public void CountStep()
    {
        if (Interlocked.Decrement(ref _stepsLeft) < 0)
        {
            throw new OperationCanceledException();
        }
    }

    /// <returns>False if the command has finished before that.</returns>
    public async Task<bool> KillAfterAsync(int steps, Func<Task> command)
    {
        _stepsLeft = steps;
        try
        {
            await command();
            return false;
        }
        catch (Exception e) when (e.GetBaseException() is OperationCanceledException)
        {
            return true;
        }
        finally
        {
            _stepsLeft = int.MaxValue;
        }
    }

    public Task<int> CreateAsync(params string[] names)
    {
        var all = names.Length > 0 ? names : Machines.Select(machine => machine.Name);
        var creation = new ClusterCreation(NewRun(), "prod", null, () => Contexts.Use("prod"));
        return creation.RunAsync([.. all.Select(SshUrl.Of)], PackageOf("0.4.0"));
    }

    public Task<int> AddAsync(string name, NodeRole role)
    {
        var run = NewRun();
        var addition = new NodeAddition(run, new(run.OpenSwarm([]), run), new(Contexts, "prod"), role) { Ask = Ask };
        return addition.RunAsync(SshUrl.Of(name), null);
    }

    public Task<int> UpgradeAsync(string version, UnlockKey? key = null, params string[] ignored)
    {
        var options = new UpgradeOptions(PackageOf(version), []) { UnlockKey = key, IgnoredKinds = ignored };
        return ClusterUpgrade.RunAsync(NewRun(), options, new(Contexts, "prod"), null);
    }

    /// <summary>Later commands have a context that knows only m1.</summary>
    public void ChangeLaptop()
    {
        _laptop += "other";
        Contexts.SetEndpoints("prod", ["ssh://m1"]);
    }

    public Task<int> RebootAsync(RebootOptions options)
    {
        var run = NewRun();
        return ClusterReboot.RunAsync(run, options, new(Contexts, "prod"), new(run.OpenSwarm([]), run));
    }

    public async Task<int> RetireAsync(string name)
    {
        var run = NewRun();
        var swarm = new SwarmAccess(run.OpenSwarm([]), run);
        var retirement = new MachineRetirement(run, swarm, new(Contexts, "prod"), await swarm.NodeAsync(name));
        return await retirement.RunAsync(new RetireNodeRequest { NodeId = name }, url: null);
    }

    public Task<int> ReplaceAsync(string name, string successor, bool agrees = true)
    {
        var run = NewRun();
        var replacement = new MachineReplacement(
            run,
            new(run.OpenSwarm([]), run),
            new(Contexts, "prod"),
            _ => agrees ? Task.CompletedTask : throw new CommandException("no"),
            _ =>
            {
                CountStep();
                Events.Add("restored");
                return Task.CompletedTask;
            });
        return replacement.RunAsync(name, SshUrl.Of(successor), PackageOf("0.4.0"));
    }

    public void Dispose()
    {
        Web.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    private string PackageOf(string version)
    {
        var path = Path.Combine(_directory, $"{version}.deb");
        File.WriteAllText(path, PackageText(version));
        return Url ?? path;
    }

    private MachineRun NewRun() => new(Output, Contexts, TestContext.Current.CancellationToken)
    {
        Time = Time,
        IsDryRun = IsDryRun,
        Downloads = Web.Downloads,
        OpenShell = LogInAsync,
        OpenSwarm = _ => new LoopbackInvoker(new ModelMaintenance(this), new ModelManager(this))
        {
            Before = RequireQuorum,
        },
        Resolve = (_, _) => Task.FromResult(new OutsideView([], IsDirect: false)),
    };

    private Task<IRootShell> LogInAsync(string url, bool isFromSwarm, CancellationToken cancellationToken)
    {
        StrictUrls.UnionWith(isFromSwarm ? [url] : []);
        return Task.FromResult<IRootShell>(
            Machines.Find(m => m.HasSsh && m.Name == SshUrl.NameOf(url)) ?? throw new IOException("No route to host"));
    }

    private Task RequireQuorum(string method)
    {
        if (2 * Managers.Count(manager => manager.Serves) <= Managers.Count())
        {
            throw new RpcException(new Status(StatusCode.Unavailable, "no leader"));
        }

        return Task.CompletedTask;
    }

    private sealed class SkippingTime : FakeTimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Advance(dueTime);
            return base.CreateTimer(callback, state, TimeSpan.Zero, period);
        }
    }
}
