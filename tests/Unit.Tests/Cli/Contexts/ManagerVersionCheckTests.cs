using Grpc.Core;
using Grpc.Core.Interceptors;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Contracts;
using Api = SwarmOrleans.Contracts.Control;

namespace SwarmOrleans.Tests.Unit.CommandLine;

public sealed class ManagerVersionCheckTests
{
    private readonly OneManager _manager = new();
    private readonly Metadata _trailers = [];

    [Fact]
    public async Task ManagerThatIsTooOld_GetsNoChange()
    {
        _manager.Description.Capabilities.Clear();

        var refusal = await Assert.ThrowsAsync<CommandException>(() => CreateAsync(hasTerminal: false));

        Assert.Contains(OldVersions.SwarmRemedy, refusal.Message, StringComparison.Ordinal);
        Assert.Equal(0, _manager.Changes);
    }

    [Fact]
    public async Task ManagerWithoutALeader_IsNotJudgedByItsStoredVersion()
    {
        _manager.Description.Capabilities.Clear();
        _trailers.Add(StaleReadNotice.Header, "no leader");

        await CreateAsync(hasTerminal: false);

        Assert.Equal(1, _manager.Changes);
    }

    [Fact]
    public async Task ManagerOfTheEarlierLevel_GetsOnlyTheSettingsThatItKnows()
    {
        SpecLevels.TestSetting.Value = new(ProtocolLevels.Current, "terminals", spec => spec.Task.Container.Tty);
        await CreateAsync(hasTerminal: false);

        var refusal = await Assert.ThrowsAsync<CommandException>(() => CreateAsync(hasTerminal: true));

        Assert.Matches("cannot use terminals while manager m1 .*finish the upgrade", refusal.Message);
        ProtocolLevels.Advertise(_manager.Description, allowsExec: true);
        await CreateAsync(hasTerminal: true);
        Assert.Equal(2, _manager.Changes);
    }

    private async Task CreateAsync(bool hasTerminal)
    {
        var invoker = new LoopbackInvoker(_manager) { Trailers = _trailers };
        var client = new Api.ControlClient(invoker.Intercept(new ManagerVersionCheck(invoker)));
        var spec = new ServiceSpec { Task = new() { Container = new() { Tty = hasTerminal } } };
        var options = new CallOptions(cancellationToken: TestContext.Current.CancellationToken);
        await client.CreateServiceAsync(new() { Spec = spec }, options);
    }

    private sealed class OneManager : Api.ControlBase
    {
        public NodeDescription Description { get; } =
            new() { Hostname = "m1", Capabilities = { FrozenCapabilities.Of(allowsExec: true) } };

        public int Changes { get; private set; }

        public override Task<ListNodesResponse> ListNodes(ListNodesRequest request, ServerCallContext context)
        {
            var status = new ManagerStatus { Reachability = RaftMemberStatus.Types.Reachability.Reachable };
            var node = new Node { Description = Description, ManagerStatus = status };
            return Task.FromResult(new ListNodesResponse { Nodes = { node } });
        }

        public override Task<CreateServiceResponse> CreateService(
            CreateServiceRequest request, ServerCallContext context)
        {
            Changes++;
            return Task.FromResult(new CreateServiceResponse());
        }
    }
}
