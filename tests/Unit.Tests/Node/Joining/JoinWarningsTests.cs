using Google.Protobuf;
using SwarmOrleans.Contracts;
using SwarmOrleans.Daemon.Joining;

namespace SwarmOrleans.Tests.Unit.Daemon;

public sealed class JoinWarningsTests
{
    [Fact]
    public void PublicPath_IsAWarning_WhateverTheNodesAddress()
    {
        Assert.Empty(JoinWarnings.Of(NodeAt("203.0.113.7"), encryptsNetworks: false));
        var warning = Assert.Single(JoinWarnings.Of(NodeAt("10.0.0.7"), encryptsNetworks: false, "203.0.113.8"));
        Assert.Contains("203.0.113.8", warning, StringComparison.Ordinal);
    }

    [Fact]
    public void WithEncryptedNetworks_TheWarningNamesWhatStaysUnencrypted()
    {
        var warning = Assert.Single(JoinWarnings.Of(NodeAt("203.0.113.7"), encryptsNetworks: true, "203.0.113.8"));

        Assert.StartsWith("traffic of routes and published ports", warning, StringComparison.Ordinal);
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
