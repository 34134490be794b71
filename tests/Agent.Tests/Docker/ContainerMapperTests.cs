using Docker.DotNet.Models;
using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Docker;
using SwarmOrleans.Contracts;
using Annotations = SwarmOrleans.Contracts.Annotations;
using ContainerSpec = SwarmOrleans.Contracts.ContainerSpec;
using Driver = SwarmOrleans.Contracts.Driver;
using GenericResource = SwarmOrleans.Contracts.GenericResource;
using Mount = SwarmOrleans.Contracts.Mount;
using Privileges = SwarmOrleans.Contracts.Privileges;
using ResourceRequirements = SwarmOrleans.Contracts.ResourceRequirements;
using Resources = SwarmOrleans.Contracts.Resources;
using SecretReference = SwarmOrleans.Contracts.SecretReference;
using Version = System.Version;

namespace SwarmOrleans.Tests.Unit.Agent;

/// <summary>A spec as an engine is told of it.</summary>
public sealed class ContainerMapperTests
{
    private static readonly EngineTraits Engine = new(new Version(1, 46), HasSelinux: false, TaskUsers.Same);

    [Fact]
    public void WhatAContainerSpecSays_ReachesTheEngine()
    {
        var (container, host) = Map(s =>
        {
            s.Groups.Add("audio");
            s.CapabilityAdd.Add("CAP_NET_ADMIN");
            s.CapabilityDrop.Add("CAP_CHOWN");
            s.Sysctls["net.core.somaxconn"] = "1024";
            s.Hosts.Add("10.0.0.1 db alias");
            s.DnsConfig = new ContainerSpec.Types.DNSConfig { Nameservers = { "1.1.1.1" }, Search = { "lan" }, Options = { "ndots:1" } };
            s.Ulimits.Add(new ContainerSpec.Types.Ulimit { Name = "nofile", Soft = 1, Hard = 2 });
            (s.PidsLimit, s.OomScoreAdj, s.ReadOnly, s.Init, s.StopSignal) = (7, -5, true, true, "SIGINT");
            s.Isolation = ContainerSpec.Types.Isolation.Hyperv;
        });
        Assert.Equal(["audio"], host.GroupAdd);
        Assert.Equal(("CAP_NET_ADMIN", "CAP_CHOWN"), (Assert.Single(host.CapAdd!), Assert.Single(host.CapDrop!)));
        Assert.Equal("1024", host.Sysctls!["net.core.somaxconn"]);
        Assert.Equal(["db:10.0.0.1"], host.ExtraHosts);
        Assert.Equal(("1.1.1.1", "lan", "ndots:1"), (Assert.Single(host.DNS!), Assert.Single(host.DNSSearch!), Assert.Single(host.DNSOptions!)));
        Assert.Equal("nofile 1 2", host.Ulimits!.Select(u => $"{u.Name} {u.Soft} {u.Hard}").Single());
        Assert.Equal("7 -5 True True hyperv", $"{host.PidsLimit} {host.OomScoreAdj} {host.ReadonlyRootfs} {host.Init} {host.Isolation}");
        Assert.Equal("SIGINT", container.StopSignal);
    }

    [Fact]
    public void Health_IsTheImagesOwn_WhereTheServiceSaysNothing()
    {
        Assert.Null(Map(_ => { }).Container.Healthcheck);
        var health = Map(s => s.Healthcheck = new HealthConfig
        {
            Test = { "CMD", "check" },
            Interval = Seconds(1),
            Timeout = Seconds(2),
            StartPeriod = Seconds(3),
            StartInterval = Seconds(4),
            Retries = 5,
        }).Container.Healthcheck!;
        Assert.Equal(["CMD", "check"], health.Test);
        Assert.Equal([1, 2, 3, 4], new[] { health.Interval, health.Timeout, health.StartPeriod, health.StartInterval }.Select(t => t!.Value.TotalSeconds));
        Assert.Equal(5, health.Retries);
    }

    [Theory]
    [InlineData(true, "NONE")]
    [InlineData(false, null)]
    public void Health_IsNotChecked_InAProjectsMigration(bool isMigration, string? test)
    {
        var (container, _) = Map(change: task => task.Spec.Project = new ProjectService { IsMigration = isMigration });
        Assert.Equal(test, container.Healthcheck?.Test?.Single());
    }

    [Fact]
    public void Privileges_BecomeSecurityOptions()
    {
        Assert.Empty(Map(_ => { }).Host.SecurityOpt!);
        var host = Map(s => s.Privileges = new Privileges
        {
            CredentialSpec = new() { File = "spec.json" },
            SelinuxContext = new() { Disable = true, User = "u", Role = "r", Type = "t", Level = "l" },
            Seccomp = new() { Mode = Privileges.Types.SeccompOpts.Types.SeccompMode.Custom, Profile = ByteString.CopyFromUtf8("{}") },
            Apparmor = new() { Mode = Privileges.Types.AppArmorOpts.Types.AppArmorMode.Disabled },
            NoNewPrivileges = true,
        }).Host;
        Assert.Equal(
            [
                "credentialspec=file://spec.json", "label=disable", "label=user:u", "label=role:r", "label=level:l", "label=type:t", "seccomp={}",
                "apparmor=unconfined", "no-new-privileges=true",
            ],
            host.SecurityOpt);
        var open = new Privileges { Seccomp = new() { Mode = Privileges.Types.SeccompOpts.Types.SeccompMode.Unconfined } };
        Assert.Equal(["seccomp=unconfined"], Map(s => s.Privileges = open).Host.SecurityOpt);
    }

    [Fact]
    public void Mounts_KeepAllTheirOptions()
    {
        var mounts = Map(s => s.Mounts.Add(
        [
            new Mount
            {
                Type = Mount.Types.Type.Bind, Source = "/a", Target = "/b", Readonly = true,
                BindOptions = new()
                {
                    Propagation = Mount.Types.BindOptions.Types.Propagation.Rshared, Nonrecursive = true, Createmountpoint = true, Readonlynonrecursive = true,
                    Readonlyforcerecursive = true,
                },
            },
            new Mount
            {
                Type = Mount.Types.Type.Volume, Source = "data", Target = "/c",
                VolumeOptions = new() { Nocopy = true, Subpath = "sub", Labels = { ["x"] = "y" }, DriverConfig = new Driver { Name = "nfs", Options = { ["o"] = "ro" } } },
            },
            new Mount { Type = Mount.Types.Type.Tmpfs, Target = "/d", TmpfsOptions = new() { SizeBytes = 5, Mode = 0x1ff, Options = "null" } },
        ])).Host.Mounts!;
        Assert.Equal(["bind /a /b True", "volume data /c False", "tmpfs  /d False"], mounts.Select(m => $"{m.Type} {m.Source} {m.Target} {m.ReadOnly}"));
        var bind = mounts[0].BindOptions!;
        Assert.Equal("rshared", bind.Propagation);
        Assert.All([bind.NonRecursive, bind.CreateMountpoint, bind.ReadOnlyNonRecursive, bind.ReadOnlyForceRecursive], option => Assert.True(option));
        var volume = mounts[1].VolumeOptions!;
        Assert.Equal("True sub y nfs ro", $"{volume.NoCopy} {volume.Subpath} {volume.Labels!["x"]} {volume.DriverConfig!.Name} {volume.DriverConfig.Options!["o"]}");
        Assert.Equal("5 511", $"{mounts[2].TmpfsOptions!.SizeBytes} {mounts[2].TmpfsOptions!.Mode}");
    }

    [Fact]
    public void MissingBindSource_IsCreatedByOldEnginesToo()
    {
        var mount = new Mount { Type = Mount.Types.Type.Bind, Source = "/a", Target = "/b", BindOptions = new() { Createmountpoint = true } };
        Assert.Equal(["/a:/b:rw"], Map(s => s.Mounts.Add(mount), engine: Engine with { Api = new Version(1, 41) }).Host.Binds);
    }

    [Fact]
    public void OptionsOfTmpfs_ReachEveryEngine()
    {
        var host = Map(s => s.Mounts.Add(Tmpfs("""[["noexec"],["uid","1000"]]"""))).Host;
        Assert.Equal("ro,mode=1777,size=64,noexec,uid=1000", Assert.Single(host.Tmpfs!).Value);
        Assert.Empty(host.Mounts!);
        var error = Assert.Throws<TaskException>(() => Map(s => s.Mounts.Add(Tmpfs("noexec"))));
        Assert.Equal("mount /t: tmpfs options noexec must be a JSON array of string arrays", error.Message);
    }

    [Fact]
    public void WhatAnOldEngineWouldLeaveOutSilently_IsRefused()
    {
        var old = Engine with { Api = new Version(1, 41) };
        var error = Assert.Throws<TaskException>(() => Map(s => s.Mounts.Add(new Mount { Type = Mount.Types.Type.Volume, Target = "/c", VolumeOptions = new() { Subpath = "sub" } }), engine: old));
        Assert.Equal("mount /c: volume-subpath needs a Docker engine with API 1.45; this node has API 1.41", error.Message);
    }

    [Theory]
    [InlineData(64 << 20, 4 << 20, 0)]
    [InlineData(64 << 20, 6 << 20, 6 << 20)]
    [InlineData(0, 32 << 20, 32 << 20)]
    public void ReservationThatEnginesRefuseAsTooSmall_IsLeftToTheScheduler(long limit, long reserved, long expected)
    {
        var host = Map(change: t => t.Spec.Resources = new ResourceRequirements
        {
            Limits = new Resources { MemoryBytes = limit, NanoCpus = 5 },
            Reservations = new Resources { MemoryBytes = reserved },
        }).Host;
        Assert.Equal((limit, 5L, expected), (host.Memory, host.NanoCPUs, host.MemoryReservation));
    }

    [Theory]
    [InlineData(100, -1L, -1)]
    [InlineData(100, 50L, 150)]
    [InlineData(100, null, 0)]
    [InlineData(0, 50L, 0)]
    public void Swap_IsCountedWithTheMemory(long limit, long? swap, long expected)
    {
        var host = Map(change: t => t.Spec.Resources = new ResourceRequirements { Limits = new Resources { MemoryBytes = limit }, SwapBytes = swap, MemorySwappiness = 9 }).Host;
        Assert.Equal($"{expected} 9", $"{host.MemorySwap} {host.MemorySwappiness}");
    }

    [Fact]
    public void LogOptionsWithoutADriver_AreForTheEnginesOwn()
    {
        Assert.Null(Map(_ => { }).Host.LogConfig);
        var logs = Map(change: t => t.Spec.LogDriver = new Driver { Options = { ["max-size"] = "1m" } }).Host.LogConfig;
        Assert.Equal(("", "1m"), (logs.Type, logs.Config!["max-size"]));
        Assert.Equal("syslog", Map(change: t => (t.LogDriver, t.Spec.LogDriver) = (new Driver { Name = "syslog" }, null)).Host.LogConfig.Type);
    }

    [Fact]
    public void GenericResources_AreVariablesOfTheContainer()
    {
        var container = Map(change: t => t.AssignedGenericResources.Add(
        [
            new GenericResource { NamedResourceSpec = new() { Kind = "gpu", Value = "one" } },
            new GenericResource { DiscreteResourceSpec = new() { Kind = "ssd", Value = 3 } },
            new GenericResource { NamedResourceSpec = new() { Kind = "gpu", Value = "two" } },
        ])).Container;
        Assert.Equal(["DOCKER_RESOURCE_GPU=one,two", "DOCKER_RESOURCE_SSD=3"], container.Env);
    }

    [Fact]
    public void Labels_OfTheTaskComeLast()
    {
        var labels = Map(s => s.Labels.Add(new Dictionary<string, string> { ["a"] = "spec", ["com.docker.swarm.task.id"] = "another" }), t => t.Annotations = new Annotations { Labels = { ["a"] = "task" } })
            .Container.Labels;
        Assert.Equal(("task", "t1", "svc"), (labels!["a"], labels["com.docker.swarm.task.id"], labels["com.docker.swarm.service.id"]));
    }

    [Fact]
    public void FilesOfSecrets_AreMounts_OrBindsWithALabelWhereSelinuxWantsOne()
    {
        static void Secret(ContainerSpec spec) => spec.Secrets.Add(new SecretReference { SecretId = "s1", SecretName = "s1", File = new FileTarget { Name = "key" } });
        var mount = Assert.Single(Map(Secret).Host.Mounts!);
        Assert.Equal(("bind", "/run/secrets/key", true), (mount.Type, mount.Target, mount.ReadOnly));
        var host = Map(Secret, engine: Engine with { HasSelinux = true }).Host;
        Assert.Empty(host.Mounts!);
        Assert.EndsWith("/t1/secrets/key:/run/secrets/key:ro,Z", Assert.Single(host.Binds!), StringComparison.Ordinal);
    }

    [Fact]
    public void UserNamespacesOfAnEngine_ShiftTheOwnersOfFiles()
    {
        var shifted = EngineTraits.Of(Engine.Api, new SystemInfoResponse { SecurityOptions = ["name=seccomp,profile=default", "name=userns"], DockerRootDir = "/var/lib/docker/100000.200000" });
        Assert.Equal((100000u, 200000u), shifted.Users.Of(0, 0));
        Assert.Equal((101000u, 201000u), shifted.Users.Of(1000, 1000));
        var plain = EngineTraits.Of(Engine.Api, new SystemInfoResponse { SecurityOptions = ["name=selinux"], DockerRootDir = "/var/lib/docker" });
        Assert.True(plain.HasSelinux);
        Assert.Equal((1000u, 0u), plain.Users.Of(1000, 0));
    }

    [Theory]
    [InlineData("name=rootless", "/home/me/.local/share/docker", "rootless")]
    [InlineData("name=apparmor", "/var/snap/docker/common/var-lib-docker", "snap")]
    [InlineData("name=userns", "/var/lib/docker/100000.100000", "")]
    public void ConfinedEngine_IsRecognized(string option, string directory, string expected)
    {
        var info = new SystemInfoResponse { SecurityOptions = [option], DockerRootDir = directory };

        Assert.Equal(expected, EngineTraits.ConfinementOf(info));
    }

    private static Duration Seconds(int seconds) => Duration.FromTimeSpan(TimeSpan.FromSeconds(seconds));

    private static Mount Tmpfs(string options) =>
        new() { Type = Mount.Types.Type.Tmpfs, Target = "/t", Readonly = true, TmpfsOptions = new() { Mode = 0x3ff, SizeBytes = 64, Options = options } };

    private static (CreateContainerParameters Container, HostConfig Host) Map(Action<ContainerSpec>? spec = null, Action<SwarmTask>? change = null, EngineTraits? engine = null)
    {
        var task = Assignments.Task();
        spec?.Invoke(task.Spec.Container);
        change?.Invoke(task);
        var container = ContainerMapper.Map(task, new FakeExecutor().Inputs.FilesOf(task), engine ?? Engine);
        return (container, container.HostConfig!);
    }
}
