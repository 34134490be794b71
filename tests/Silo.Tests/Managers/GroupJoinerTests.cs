using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using SwarmOrleans.Contracts;
using SwarmOrleans.Security;
using SwarmOrleans.Silo;
using SwarmOrleans.Silo.Group;
using SwarmOrleans.Testing;

namespace SwarmOrleans.Tests.Silo.Managers;

public sealed class GroupJoinerTests
{
    [Theory]
    [InlineData("can't initialize raft node: attempted to join raft cluster without knowing own address", "10.0.0.1:4242")]
    [InlineData("can't initialize raft node: no other manager is known")]
    [Covers("TestManagerFailedStartup")]
    public async Task ManagerThatCannotStart_SaysWhatIsMissing(string message, params string[] managers)
    {
        using var root = RootCa.Create(TimeProvider.System.GetUtcNow());
        using var state = StateDirectory.Open(Directory.CreateTempSubdirectory("entry").FullName);
        var options = new ManagerOptions
        {
            State = state,
            Security = new SecurityConfig(Identities.Issue("m", NodeRole.Manager, root).Identity),
            ListenRemoteApi = new IPEndPoint(IPAddress.Loopback, 4242),
            AdvertiseRemoteApi = new IPEndPoint(IPAddress.Loopback, 4242),
            ControlSocket = "",
            Hostname = "m",
            Managers = managers,
            LoggerFactory = NullLoggerFactory.Instance,
        };
        using var peers = new PeerChannels(options.Security);
        var failure = await Assert.ThrowsAsync<IOException>(
            () => new GroupJoiner(options, peers).JoinAsync("boot", (_, _) => Task.CompletedTask, TestContext.Current.CancellationToken));
        Assert.StartsWith(message, failure.Message, StringComparison.Ordinal);
        Directory.Delete(state.Path, recursive: true);
    }
}
