using SwarmOrleans.Contracts;
using SwarmOrleans.EngineApi.Registries;
using SwarmOrleans.Store;
using SwarmOrleans.Tests.Unit.CommandLine;

namespace SwarmOrleans.Tests.Unit.Images;

/// <summary>A project whose service db has its image in a registry, and a node for amd64.</summary>
public abstract class RegistryTest : ComposeTest
{
    private protected static CancellationToken Stop => TestContext.Current.CancellationToken;

    private protected IndexRegistry Registry { get; } = new();

    private protected StoreView View => World.Store.Current;

    private protected string Image => $"{Registry.Host}/db:1";

    private protected string[] Deploy => [.. Compose, "up", "--no-wait", "--no-push-local"];

    public override async ValueTask DisposeAsync()
    {
        await Registry.DisposeAsync();
        await base.DisposeAsync();
        GC.SuppressFinalize(this);
    }

    /// <summary>Returns the digest of the image.</summary>
    private protected async Task<string> StartAsync()
    {
        await Registry.StartAsync();
        Registries = ImageRepositories.Connector([], World.Time);
        await AddNodeAsync("amd", "x86_64");
        Services($"db: {{image: '{Image}', restart: always}}");
        return Registry.Publish("1");
    }

    private protected Task AddNodeAsync(string id, string architecture, NodeRole role = NodeRole.Worker)
    {
        var description = new NodeDescription
        {
            Hostname = id,
            Platform = new Platform { Os = "linux", Architecture = architecture },
            Capabilities = { FrozenCapabilities.Of(allowsExec: true) },
        };
        var status = new NodeStatus { State = NodeStatus.Types.State.Ready };
        var spec = new NodeSpec { Annotations = new() };
        return World.CreateAsync(
            new Node { Id = id, Role = role, Spec = spec, Description = description, Status = status });
    }
}
