using Docker.DotNet.Models;
using SwarmOrleans.Agent.Docker;

namespace SwarmOrleans.Tests.Unit.Agent;

/// <summary>What an agent that is a container itself says that it was started without.</summary>
public sealed class OwnContainerTests
{
    private const string State = "/var/lib/swarmd/worker";

    [Fact]
    public void SecretsOfAnotherContainer_AreNotTakenForOwnFiles()
    {
        var secrets = $"270 176 0:61 / /var/lib/docker/containers/{new string('a', 64)}/mounts/secrets ro - tmpfs tmpfs ro\n";

        Assert.Null(OwnContainer.IdIn(secrets));
        Assert.Equal(new string('b', 64), OwnContainer.IdIn($"{secrets}280 176 8:1 /var/lib/docker/containers/{new string('b', 64)}/hostname /etc/hostname rw - ext4 /dev/sda1 rw\n"));
    }

    [Fact]
    public void ContainerThatHasAll_LacksNothing() => Assert.Empty(OwnContainer.MissingOptionsOf(Whole(), State));

    [Fact]
    public void WhatIsMissing_IsNamedAsAnOption()
    {
        Assert.Equal(8, OwnContainer.MissingOptionsOf(new ContainerInspectResponse(), State).Count);
        var elsewhere = Whole();
        elsewhere.Mounts![1].Source = "/data/swarmd";
        Assert.StartsWith("-v STATE:STATE", Assert.Single(OwnContainer.MissingOptionsOf(elsewhere, State)), StringComparison.Ordinal);
        var weak = Whole();
        weak.HostConfig = new HostConfig { NetworkMode = "host", PidMode = "host", ReadonlyPaths = [], CapAdd = ["CAP_NET_ADMIN", "SYS_ADMIN"] };
        Assert.Equal(["--cap-add SYS_PTRACE"], OwnContainer.MissingOptionsOf(weak, State));
        var alone = Whole();
        alone.Mounts![0].Propagation = "rprivate";
        Assert.Equal(["-v /run:/run:rshared"], OwnContainer.MissingOptionsOf(alone, State));
    }

    private static ContainerInspectResponse Whole() => new()
    {
        HostConfig = new HostConfig { NetworkMode = "host", PidMode = "host", Privileged = true },
        Mounts =
        [
            new MountPoint { Source = "/run", Destination = "/run", Propagation = "rshared" },
            new MountPoint { Source = "/var/lib/swarmd", Destination = "/var/lib/swarmd" },
        ],
    };
}
