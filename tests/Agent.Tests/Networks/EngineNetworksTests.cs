using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Networks;
using SwarmOrleans.Contracts;
using static SwarmOrleans.Tests.Unit.Agent.Networks.NetworkWorld;
using CreateContainerParameters = Docker.DotNet.Models.CreateContainerParameters;
using NetworkResponse = Docker.DotNet.Models.NetworkResponse;

namespace SwarmOrleans.Tests.Unit.Agent;

/// <summary>How a container is put on networks that its engine has by itself. That engines do it: <c>DockerTests</c>.</summary>
public sealed class EngineNetworksTests
{
    [Fact]
    public void PredefinedNetworks_AreModesOfTheContainer_OthersHaveNames()
    {
        Assert.Empty(ContainerNetworks.EndpointsOf(TaskOn()));
        var onHost = TaskOn(Network("host", "host", isPredefined: true));
        Assert.Equal(("host", true), (Container(onHost).HostConfig!.NetworkMode, Container(onHost).NetworkingConfig is null));
        var onOwn = TaskOn(Network("lan", "macvlan"), Network("bridge", "bridge", isPredefined: true));
        onOwn.Networks[0].Aliases.Add("db");
        Assert.Equal("lan", Container(onOwn).HostConfig!.NetworkMode);
        var (name, settings) = Assert.Single(Container(onOwn).NetworkingConfig!.EndpointsConfig!);
        Assert.Equal("lan", name);
        Assert.Equal(["db", "web"], settings.Aliases);
    }

    [Fact]
    public void NamesOnAPredefinedNetwork_WhichEnginesRefuse_AreLeftOut_OptionsForItsDriverAreNot()
    {
        var task = TaskOn(Network("bridge", "bridge", isPredefined: true));
        task.Networks[0].Aliases.Add("db");
        Assert.Null(Container(task).NetworkingConfig);
        task.Networks[0].DriverAttachmentOpts["x"] = "y";
        var settings = Assert.Single(Container(task).NetworkingConfig!.EndpointsConfig!).Value;
        Assert.Empty(settings.Aliases!);
        Assert.Equal("y", settings.DriverOpts!["x"]);
    }

    [Fact]
    public void OverlayNetworks_AreRefusedWithoutOverlayNetworking()
    {
        TaskOverlay.RequireNone(TaskOn(Network("lan", "macvlan")));
        var task = TaskOn(Network("wide", "overlay"));
        task.Networks[0].Addresses.Add("10.0.0.2/24");
        Assert.StartsWith("network wide is an overlay network", Assert.Throws<TaskException>(() => TaskOverlay.RequireNone(task)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void IngressNetwork_IsNotTheEngines_SoATaskWithOnlyPortsUsesTheGatewayBridge()
    {
        var task = new SwarmTask { Networks = { Attachment("ingress", 4096, "10.0.0", "10.0.0.5") } };
        Assert.Equal("docker_gwbridge", Container(task).HostConfig!.NetworkMode);
        task.Networks.Add(Attachment("shop", 4097, "10.1.0", "10.1.0.5"));
        Assert.Equal(["shop 10.1.0.5"], ContainerNetworks.EndpointsOf(task).Select(e => $"{e.Name} {e.Settings.IPAMConfig!.IPv4Address}"));
        task.Networks.Add(new NetworkAttachment { Network = Network("host", "host", isPredefined: true) });
        Assert.Contains("mode=host", Assert.Throws<TaskException>(() => Container(task)).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, 41, "192.0.2.1")]
    [InlineData(true, 46, "")]
    [InlineData(false, 41, "")]
    public void InternalTask_OnAnOldEngine_GetsNoUpstreamDns(bool isInternal, int api, string expected) => Assert.Equal(
        expected, string.Concat(Container(new SwarmTask { Networks = { Attachment("shop", 4097, "10.1.0", "10.1.0.5", isInternal) } }, api).HostConfig!.DNS ?? []));

    [Theory]
    [InlineData("127.0.0.1\tlocalhost\n10.9.9.9\textra\n10.2.0.5\tme\n10.1.0.5\tme\n", "10.2.0.5")]
    [InlineData("$(reboot)\tme", "10.1.0.5")]
    public void OwnAddress_IsTheFirstOfTheContainersInItsHostsFile(string hosts, string expected) =>
        Assert.Equal(Subnet.TryParseAddress(expected), ContainerNetworks.OwnAddress(hosts, ["10.1.0.5", "10.2.0.5"]));

    [Fact]
    public void CopyFromAConfigurationNetwork_HasNoLabels_AndIsRecognizedWithout()
    {
        var network = Network("office", "macvlan");
        network.Spec.Network = "settings";
        network.Spec.Annotations.Labels["team"] = "print";

        var copy = ContainerNetworks.CopyOf(network, range: null);

        Assert.Equal("settings", copy.ConfigFrom?.Network);
        Assert.True(copy.Labels is not { Count: > 0 });
        Assert.True(ContainerNetworks.IsCopy(new NetworkResponse { ConfigFrom = copy.ConfigFrom! }, network));
        Assert.False(ContainerNetworks.IsCopy(new NetworkResponse(), network));
    }

    private static CreateContainerParameters Container(SwarmTask task, int api = 46)
    {
        var container = new CreateContainerParameters { HostConfig = new() };
        ContainerNetworks.Apply(container, ContainerNetworks.EndpointsOf(task), new System.Version(1, api));
        return container;
    }

    private static SwarmTask TaskOn(params Network[] networks) => new()
    {
        ServiceAnnotations = new Annotations { Name = "web" },
        Networks = { networks.Select(n => new NetworkAttachment { Network = n }) },
    };

    private static Network Network(string name, string driver, bool isPredefined = false)
    {
        var network = new Network { Id = name, Spec = new NetworkSpec { Annotations = new Annotations { Name = name } }, DriverState = new Driver { Name = driver } };
        if (isPredefined)
        {
            network.Spec.Annotations.Labels[PredefinedNetworks.Label] = "true";
        }

        return network;
    }
}
