using System.CommandLine;
using SwarmOrleans.CommandLine;

namespace SwarmOrleans.Tests.Unit.CommandLine;

public sealed class AddressPoolTests
{
    [Theory]
    [InlineData("10.20.0.0", "IPv4 range")]
    [InlineData("010.20.0.0/16", "IPv4 range")]
    [InlineData("fd00::/8", "IPv4 range")]
    [InlineData("127.0.0.0/16", "reserved")]
    [InlineData("10.20.0.0/25", "smaller than one /24")]
    [InlineData("10.20.0.0/24", "only one")]
    [InlineData("10.20.0.0/16,10.20.4.0/22", "overlaps 10.20.0.0/16")]
    [InlineData("10.20.0.0/16 --default-addr-pool-mask-length 30", "from 1 to 29")]
    public void InvalidPool_IsRefused(string text, string rule) =>
        Assert.Contains(rule, Assert.Throws<FormatException>(() => Read($"--default-addr-pool {text}")).Message);

    [Fact]
    public void Pools_ReachSwarmdAsTheyWereGiven()
    {
        var pools = Read($"{Read("--default-addr-pool 10.20.0.0/16 --default-addr-pool 172.30.0.0/20")}")!;

        Assert.Equal(["10.20.0.0/16", "172.30.0.0/20"], pools.Ranges);
        Assert.Equal(24U, pools.MaskLength);
        Assert.Null(Read(""));
    }

    private static AddressPools? Read(string line)
    {
        var flags = new AddressPoolFlags();
        var command = new RootCommand();
        flags.AddTo(command);
        return flags.Read(command.Parse(line));
    }
}
