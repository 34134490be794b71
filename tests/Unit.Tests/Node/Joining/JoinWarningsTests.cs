using Google.Protobuf;
using SwarmOrleans.Contracts;
using SwarmOrleans.Daemon.Joining;

namespace SwarmOrleans.Tests.Unit.Daemon;

public sealed class JoinWarningsTests
{
    [Theory]
    [InlineData("203.0.113.7", "", true)]
    [InlineData("172.32.0.1", "", true)]
    [InlineData("10.0.0.7", "203.0.113.7", true)]
    [InlineData("203.0.113.7", "10.0.0.7", false)]
    [InlineData("172.31.0.1", "", false)]
    [InlineData("100.100.1.1", "", false)]
    [InlineData("", "", false)]
    public void PublicDataPath_IsAWarning(string nodeAddress, string dataPathAddress, bool warns)
    {
        var node = NodeAt(nodeAddress);
        node.Description.NetworkOffer.Address = dataPathAddress;

        Assert.Equal(warns, JoinWarnings.Of(node, encryptsNetworks: false).Any());
    }

    [Fact]
    public void WithEncryptedNetworks_TheWarningNamesWhatStaysUnencrypted()
    {
        var warning = Assert.Single(JoinWarnings.Of(NodeAt("203.0.113.7"), encryptsNetworks: true));

        Assert.StartsWith("routes and published ports", warning, StringComparison.Ordinal);
    }

    [Fact]
    public void MissingWireGuard_MattersOnlyWithEncryptedNetworks()
    {
        var node = NodeAt("10.0.0.7");
        node.Description.NetworkOffer.EncryptionKey = ByteString.Empty;

        Assert.Empty(JoinWarnings.Of(node, encryptsNetworks: false));
        Assert.Single(JoinWarnings.Of(node, encryptsNetworks: true));
    }

    [Fact]
    public void IntendedProcessNode_HasNone()
    {
        var node = NodeAt("203.0.113.7");
        node.Description.Engine = new EngineDescription { EngineVersion = ProcessNodes.EngineVersion };

        Assert.Empty(JoinWarnings.Of(node, encryptsNetworks: false));
    }

    private static Node NodeAt(string address) => new()
    {
        Status = new NodeStatus { Addr = address },
        Description = new NodeDescription
        {
            NetworkOffer = new NetworkOffer { EncryptionKey = ByteString.CopyFrom(new byte[32]) },
        },
    };
}
