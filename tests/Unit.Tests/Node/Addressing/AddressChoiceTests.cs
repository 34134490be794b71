using System.Net;
using SwarmOrleans.Agent.Networks;
using SwarmOrleans.Daemon;
using SwarmOrleans.Daemon.Addressing;

namespace SwarmOrleans.Tests.Unit.Daemon.Addressing;

public sealed class AddressChoiceTests
{
    [Theory]
    [InlineData("eth0=203.0.113.1 eth1=10.0.0.1", false, "10.0.0.1", "10.0.0.1")]
    [InlineData("", false, "10.0.0.1", "10.0.0.1")]
    [InlineData("", true, "10.0.0.1", "127.0.0.1")]
    [InlineData("eth0=192.168.0.1 eth1=10.0.0.2", false, "10.0.0.2", "10.0.0.2")]
    [InlineData("br0=10.0.0.2", false, "10.0.0.1", "10.0.0.2")]
    [InlineData("eth1=2001:db8::1", false, "10.0.0.1", "10.0.0.1")]
    [InlineData("eth0=203.0.113.1", false, "10.0.0.1", "10.0.0.1")]
    [InlineData("eth0=203.0.113.1", true, "10.0.0.1", "203.0.113.1")]
    public void StoredAddress_IsKeptOrReplaced(string machine, bool isAlone, string atOnce, string afterTheWait)
    {
        var choice = new AddressChoice(IPAddress.Parse("10.0.0.1"), "eth1", isAlone);

        Assert.Equal(atOnce, choice.Among(Parse(machine), hasWaited: false).ToString());
        Assert.Equal(afterTheWait, choice.Among(Parse(machine), hasWaited: true).ToString());
    }

    [Theory]
    [InlineData(true, "10.0.0.1")]
    [InlineData(false, "127.0.0.1")]
    public void Loopback_IsLeftOnlyByAnOnlyManager(bool isAlone, string expected) => Assert.Equal(
        IPAddress.Parse(expected),
        new AddressChoice(IPAddress.Loopback, "", isAlone).Among(Parse("eth0=10.0.0.1"), hasWaited: false));

    [Theory]
    [InlineData("10.0.0.2", "10.0.0.2")]
    [InlineData("2001:db8::abcd", "2001:db8::1")]
    [InlineData("127.0.0.1", "203.0.113.1")]
    public void JoiningManager_TakesAnAddressOnTheNetworkOfItsJoin(string source, string expected)
    {
        var machine = Parse("eth0=203.0.113.1 eth0=2001:db8::1 eth1=10.0.0.1 eth1=10.0.0.2");

        Assert.Equal(expected, AddressChoice.First(machine, IPAddress.Parse(source)).ToString());
    }

    [Theory]
    [InlineData("10.0.0.5", true)]
    [InlineData("fd00::5", true)]
    [InlineData("10.5", false)]
    [InlineData("10.0.0.5/24", false)]
    [InlineData("[fd00::5]:4789", false)]
    public void DataPathAddress_IsOfEitherFamily(string text, bool isValid) =>
        Assert.Equal(isValid, Addresses.IsBareIp(text));

    private static List<HostAddress> Parse(string machine) =>
    [
        .. machine.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(entry => entry.Split('='))
            .Select(parts => new HostAddress(IPAddress.Parse(parts[1]), 24, parts[0], 1500)),
    ];
}
