using SwarmOrleans.Cli.Commands.Nodes;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Tests.Unit.CommandLine;

/// <summary>The machine m2 has a copy of the disk of m1, which is the only node (NOD-10).</summary>
public sealed class CloneAdditionTests : IAsyncLifetime
{
    private readonly ModelSwarm _swarm = new(2);

    private ModelMachine Original => _swarm.Machines[0];

    private ModelMachine Clone => _swarm.Machines[1];

    public async ValueTask InitializeAsync()
    {
        await _swarm.CreateAsync("m1");
        _swarm.Events.Clear();
        foreach (var (name, value) in Original.Facts.Where(fact => fact.Key != "boot"))
        {
            Clone.Facts[name] = value;
        }
    }

    public ValueTask DisposeAsync()
    {
        _swarm.Dispose();
        return ValueTask.CompletedTask;
    }

    [Theory]
    [InlineData(NodeRole.Manager)]
    [InlineData(NodeRole.Worker)]
    public async Task WithoutATerminal_ItIsRefused_AndNothingIsStored(NodeRole role)
    {
        var refusal = await RefusalAsync(role);

        Assert.StartsWith("m2 is a clone of m1", refusal);
        Assert.DoesNotContain("demote", refusal);
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, true)]
    public async Task ANo_OrADryRun_ChangesNothing(bool agrees, bool isDryRun)
    {
        _swarm.Ask = _ => Task.FromResult(agrees);
        _swarm.IsDryRun = isDryRun;

        Assert.Contains("othing has changed", await RefusalAsync());
    }

    [Fact]
    public async Task AYes_MakesItANodeOfItsOwn_WithAnotherHostName()
    {
        _swarm.Ask = _ => Task.FromResult(true);

        await _swarm.AddAsync("m2", NodeRole.Manager);

        Assert.Equal(["m2 is renewed as m2"], _swarm.Events);
        Assert.Equal(NodeRole.Manager, Clone.Role);
        Assert.Equal(["ssh://m1", "ssh://m2"], _swarm.Contexts.Get("prod").Endpoints);
    }

    [Fact]
    public async Task CloneThatHasTakenTheNodeOver_IsNotOfferedToLoseIt()
    {
        _swarm.Ask = _ => Task.FromResult(true);
        Original.Stored.Status = new() { DuplicateIdentity = new() { Addr = "m1" } };

        Assert.Contains("m1 does not act as that node now", await RefusalAsync());
    }

    [Theory]
    [InlineData(true, "m2")]
    [InlineData(false, null)]
    public async Task OriginalWithoutSsh_IsNotReplacedByTheClone(bool runsSwarmd, string? refusedAddress)
    {
        Original.HasSsh = false;
        Clone.IsUp = runsSwarmd;
        Original.Stored.Status = new()
        {
            DuplicateIdentity = refusedAddress is null ? null : new() { Addr = refusedAddress },
        };

        Assert.Contains("seems to be a clone", await RefusalAsync());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task SameMachineAtAnotherDestination_IsNoClone(bool formerAnswers)
    {
        Clone.Facts["boot"] = Original.Facts["boot"];
        Clone.IsUp = true;
        Original.HasSsh = formerAnswers;
        Clone.Facts["hostname"] = "m1";

        _swarm.IsDryRun = true;
        await _swarm.AddAsync("m2", NodeRole.Manager);

        Assert.Contains("m2: is a member already", _swarm.Output.ToString());
    }

    [Theory]
    [InlineData("own", "admin@m2", "own")]
    [InlineData("web", "admin@m2.example.com:2222", "m2")]
    [InlineData("WEB", "admin@web.example.net", "WEB-3")]
    [InlineData("web", "admin@192.0.2.7", "web-3")]
    [InlineData("web", "admin@[2001:db8::1]", "web-3")]
    public void HostName_IsChangedOnlyIfANodeHasIt(string own, string destination, string expected)
    {
        List<Node> nodes =
        [
            new() { Description = new() { Hostname = "web" } },
            new() { Description = new() { Hostname = "web-2" } },
        ];

        Assert.Equal(expected, CloneRenewal.HostnameFor(own, SshUrl.Of(destination), nodes));
    }

    private async Task<string> RefusalAsync(NodeRole role = NodeRole.Manager)
    {
        var error = await Assert.ThrowsAsync<CommandException>(() => _swarm.AddAsync("m2", role));
        Assert.Empty(_swarm.Events);
        Assert.Equal(["ssh://m1"], _swarm.Contexts.Get("prod").Endpoints);
        Assert.Equal("ssh://m1", Original.Stored.SshDestination);
        return error.Message;
    }
}
