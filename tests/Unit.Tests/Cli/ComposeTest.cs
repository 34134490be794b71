using SwarmOrleans.Contracts;
using SwarmOrleans.Store;
using SwarmOrleans.Tests.Unit.Compose;

namespace SwarmOrleans.Tests.Unit.CommandLine;

/// <summary>Command lines for the project shop, on a swarm with the node n1.</summary>
public abstract class ComposeTest : CommandLineTest, IAsyncLifetime
{
    private protected ProjectDirectory Files { get; } = new();

    private protected string[] Compose => ["compose", "--project-directory", Files.Root];

    private protected string[] Up => [.. Compose, "up", "--no-wait", "--no-push-local", "--resolve-image", "never"];

    public async ValueTask InitializeAsync() => await World.Store.CommitAsync(
        new StoreTransaction().Create(new Node
        {
            Id = Directories.NodeId = "node1",
            Spec = new NodeSpec { Annotations = new Annotations() },
            Description = new NodeDescription { Hostname = "n1" },
            Status = new NodeStatus { State = NodeStatus.Types.State.Ready },
        }),
        TestContext.Current.CancellationToken);

    public override ValueTask DisposeAsync()
    {
        Files.Dispose();
        GC.SuppressFinalize(this);
        return base.DisposeAsync();
    }

    private protected static void Says(string expected, string output) => Assert.Contains(expected, output, StringComparison.Ordinal);

    private protected string Services(string services, string rest = "") => Files.Write("compose.yaml", $"services: {{{services}}}\n{rest}");

    private protected Service Stored(string key) => World.Store.Current.FindByName<Service>($"shop_{key}")!;

    private protected TaskSpec TaskOf(string key) => Stored(key).Spec.Task;
}
