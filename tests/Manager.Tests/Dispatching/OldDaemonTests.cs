using Grpc.Core;
using SwarmOrleans.Contracts;
using SwarmOrleans.Silo.Group;
using SwarmOrleans.Store;

namespace SwarmOrleans.Tests.Unit.Silo.Levels;

/// <summary>A swarmd before the oldest version calls a manager's real remote API.</summary>
public sealed class OldDaemonTests : IAsyncDisposable
{
    private readonly RemoteApi _api = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync() => _api.DisposeAsync();

    [Fact]
    public async Task Session_IsRefused_WithTheRemedy_AndNothingIsStored()
    {
        await _api.StartAsync(Stop);
        var before = _api.Store.Current.Version;
        var description = new NodeDescription { Capabilities = { FrozenCapabilities.Of(allowsExec: true) } };
        description.Capabilities.Remove("standby");
        var client = new Dispatcher.DispatcherClient(_api.Connect("n1", NodeRole.Worker));

        using var session = client.Session(new SessionRequest { Description = description }, cancellationToken: Stop);

        var refusal = await Assert.ThrowsAsync<RpcException>(() => session.ResponseStream.MoveNext(Stop));
        Assert.Contains(OldVersions.NodeRemedy, refusal.Status.Detail, StringComparison.Ordinal);
        Assert.Equal(before, _api.Store.Current.Version);
    }

    [Fact]
    public async Task ManagerThatWasTooOld_IsLetIn_OnceItReportsAsANewerOne()
    {
        await _api.StartAsync(Stop);
        var old = _api.Store.Current.Find<Node>("n1")!.Clone();
        old.Description = new NodeDescription();
        await _api.Store.CommitAsync(new StoreTransaction().Update(old), Stop);
        var versions = new PeerVersions();
        Assert.Null(versions.Refuse(_api.Store.Current, "n2"));
        Assert.Contains(OldVersions.Daemon, versions.Refuse(_api.Store.Current, "n1"), StringComparison.Ordinal);

        versions.NoteReport("n1");

        Assert.Null(versions.Refuse(_api.Store.Current, "n1"));
    }
}
