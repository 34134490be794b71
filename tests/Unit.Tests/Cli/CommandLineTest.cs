using System.Text;
using SwarmOrleans.Cli.CommandTree;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Images;
using SwarmOrleans.Control.Routes;
using SwarmOrleans.Control.Secrets;
using SwarmOrleans.Control.Stacks;
using SwarmOrleans.Silo.ControlApi;
using SwarmOrleans.Silo.Deploying;
using SwarmOrleans.Silo.Explaining;
using SwarmOrleans.Silo.Images;
using SwarmOrleans.Silo.Ingress;
using SwarmOrleans.Silo.Planning;
using SwarmOrleans.Silo.Releasing;
using SwarmOrleans.Tests.Unit.Control;

namespace SwarmOrleans.Tests.Unit.CommandLine;

/// <summary>swarmctl's command lines against a control API in the same process.</summary>
public abstract class CommandLineTest : IAsyncDisposable
{
    private readonly RandomIdSource _stackIds = new(new Random(5));

    private protected ControlWorld World { get; } = new();

    /// <summary>Answers requests for logs.</summary>
    private protected TestLogs Logs { get; } = new();

    private protected TestDirectories Directories { get; } = new();

    /// <summary>Answers for the ingress proxies.</summary>
    private protected IProxyStatuses? Proxies { get; set; }

    private protected RegistryConnector? Registries { get; set; }

    private protected RegistryCopier? Copier { get; set; }

    private protected TerminalInfo Terminal { get; set; } = TerminalInfo.None;

    /// <summary>Further gRPC services that a test needs.</summary>
    private protected List<object> OtherServices { get; } = [];

    /// <summary>What the last command wrote to standard output.</summary>
    private protected string LastOutput { get; private set; } = "";

    public virtual async ValueTask DisposeAsync()
    {
        await World.DisposeAsync();
        GC.SuppressFinalize(this);
    }

    /// <summary>Runs before each call of the API, with the method's name.</summary>
    private protected Func<string, Task> BeforeCall { get; set; } = _ => Task.CompletedTask;

    /// <summary>What the last command wrote to standard error.</summary>
    private protected string LastError { get; private set; } = "";

    private protected Task<string> DoAsync(params string[] arguments) => RunAsync("data", 0, arguments);

    /// <summary>With <paramref name="input"/> on standard input.</summary>
    private protected Task<string> StoreAsync(string input, params string[] arguments) => RunAsync(input, 0, arguments);

    private protected async Task FailsAsync(string message, params string[] arguments)
    {
        var error = await RunAsync("data", SwarmctlCommand.Failure, arguments);
        Assert.StartsWith("Error: ", error, StringComparison.Ordinal);
        Assert.Contains(message, error, StringComparison.Ordinal);
    }

    private protected async Task<string> RunAsync(string input, int exitCode, string[] arguments)
    {
        var (output, error) = (new StringWriter { NewLine = "\n" }, new StringWriter { NewLine = "\n" });
        var service = new ControlService(
            World.Services, World.Rollouts, World.Tasks, World.Nodes, World.Clusters, World.Networks, World.Secrets, World.Configs, World.Volumes,
            World.Extensions, World.Resources);
        using var planner = new ServicePlanner(World.Store, new RandomIdSource(new Random(3)), World.Time);
        var explainer = new ExplainerService(World.Explanations, planner, World);
        var deployments = new StackDeployments(World.Store, _stackIds, World.Time, registries: Registries);
        var stacks = new StackService(deployments, new StackRemovals(World.Store), planner) { Copier = Copier };
        var releases = new ReleaseService(new StackReleases(World.Store, _stackIds, World.Time), planner);
        var ingress = new IngressService(
            World.Store,
            new IngressSettings(World.Store, World.Time),
            Proxies!,
            new MaintenanceSwitch(World.Store, World.Time),
            new MaintenanceCheck(World.Store, Proxies!, World.Time));
        object[] services =
        [
            service, explainer, stacks, releases, ingress, Logs, Directories,
            new AssessmentService(World.Explanations), .. OtherServices,
            new VariableService(new StoredVariables(World.Store, World.Time)), new AgentlessServices(),
        ];
        var command = SwarmctlCommand.Create(
            output,
            error,
            _ => new LoopbackInvoker(services) { Before = BeforeCall },
            () => new MemoryStream(Encoding.UTF8.GetBytes(input)));
        var actual = await command.In(Terminal).RunAsync(arguments);
        Assert.True(actual == exitCode, $"exit code {actual}: {error}");
        LastError = error.ToString();
        LastOutput = output.ToString();
        return (exitCode == SwarmctlCommand.Failure ? error : output).ToString().TrimEnd('\n');
    }
}
