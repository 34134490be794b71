using SwarmOrleans.Agent.Networks;

namespace SwarmOrleans.Tests.Unit.Agent.Networks;

/// <summary>A flush of the firewall is reported, also on a node that has not run a task yet.</summary>
public sealed class OutboundNatTests
{
    [Theory]
    [InlineData("present", "present", false)]
    [InlineData("present", "missing", true)]
    [InlineData("present", "unused", true)]
    [InlineData("unused", "unused", false)]
    [InlineData("unused", "missing", true)]
    public async Task Nat_IsMissing_IfTasksNeedIt_OrItHasVanished(string first, string second, bool expected)
    {
        var nat = new OutboundNat();
        var stop = TestContext.Current.CancellationToken;

        await nat.IsMissingAsync(new Printing(first), firewall: 1, stop);

        Assert.Equal(expected, await nat.IsMissingAsync(new Printing(second), firewall: 2, stop));
    }

    private sealed class Printing(string output) : IShell
    {
        public Task<string> RunAsync(string script, CancellationToken cancellationToken) => Task.FromResult(output);
    }
}
