using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Releases;
using SwarmOrleans.Store;
using SwarmOrleans.Tests.Unit.Compose;

namespace SwarmOrleans.Tests.Unit.CommandLine;

/// <summary>Command lines for the project shop, on a swarm with the node n1.</summary>
public abstract class ComposeTest : CommandLineTest, IAsyncLifetime
{
    private TimeSpan _judgedFor;

    private protected ComposeTest() =>
        BeforeCall = method => method == "GetRelease" ? JudgeAsync() : Task.CompletedTask;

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

    /// <summary>Stands in for the leader. Its clock runs fast, so that no wait lasts for a monitor period.</summary>
    private protected async Task JudgeAsync()
    {
        _judgedFor += TimeSpan.FromSeconds(10);
        var view = World.Store.Current;
        foreach (var release in view.RunningReleases())
        {
            var ids = new RandomIdSource(new Random(1));
            if (ReleaseDecisions.Next(view, release, ids, World.Time.GetUtcNow() + _judgedFor) is { } next)
            {
                await World.CommitAsync(new StoreTransaction().Update(next));
            }
        }
    }

    private protected string Services(string services, string rest = "") => Files.Write("compose.yaml", $"services: {{{services}}}\n{rest}");

    private protected Service Stored(string key) => World.Store.Current.FindByName<Service>($"shop_{key}")!;

    private protected TaskSpec TaskOf(string key) => Stored(key).Spec.Task;
}
