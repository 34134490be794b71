using System.Text.Json;
using CsCheck;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Docker;
using SwarmOrleans.Agent.Nodes;
using SwarmOrleans.Compose.Grammars;
using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Nodes;
using SwarmOrleans.Tests.Unit.Agent;

namespace SwarmOrleans.Tests.Unit.ServiceSettings;

public sealed class HostAccessTests : ReconciledTest
{
    [Theory]
    [InlineData("--privileged", "needs swarmd --allow privileged")]
    [InlineData("--pid host --ipc host", "needs swarmd --allow host-pid --allow host-ipc")]
    [InlineData("--device /dev/sda", "needs swarmd --allow-device /dev/sda")]
    [InlineData("--device /dev/{0", "needs swarmd --allow-device /dev/{0")]
    [InlineData("--device /dev/ttyUSB1", "it has no device /dev/ttyUSB1")]
    [InlineData("--gpus 2", "it has 1 GPUs, and the task needs 2")]
    [InlineData("--device /dev/ttyUSB0 --gpus all", null)]
    public async Task Task_GoesOnlyToNodesThatAllowAndHaveIt(string flags, string? refusal)
    {
        await World.CreateAsync(ReadyNode("n1", new HostAccessOffer { Gpus = true, GpuCount = 1, DevicePatterns = { "/dev/ttyUSB*" }, Devices = { "/dev/ttyUSB0" } }), ReadyNode("n2"));
        await ServiceAsync($"create --name one {flags} x");
        await ServiceAsync($"create --name all --mode global {flags} x");
        Assert.Equal(refusal is null ? ["n1"] : [], Live("all").Select(t => t.NodeId));
        Assert.Contains(refusal ?? "--allow gpus", await DoAsync("task", "explain", Live("one")[0].Id), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--shm-size 1g")]
    [InlineData("--pull-policy never")]
    [InlineData("-p host_ip=::1,target=80,mode=host")]
    public async Task StockEngine_GetsNoTask(string flags)
    {
        var node = ReadyNode("old");
        node.Description.IsEngine = true;
        await World.CreateAsync(node);
        Assert.Contains("unsupported service setting on 1 node", await ServiceAsync($"create --dry-run {flags} x"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Flags_ReachTheEngineRequest_AndCanBeTakenBack()
    {
        await ServiceAsync("create --name a --privileged --pid host --ipc host --shm-size 1m --device /dev/a:/dev/b:r --gpus driver=nvidia,\"device=0,2\",capabilities=compute x");
        var task = Live("a")[0];
        var host = ContainerMapper.Map(task, new FakeExecutor().Inputs.FilesOf(task), new EngineTraits(new Version(1, 46), HasSelinux: false, TaskUsers.Same)).HostConfig!;
        Assert.Equal((true, "host", "host", 1L << 20), (host.Privileged, host.PidMode, host.IpcMode, host.ShmSize));
        Assert.Equal("""[{"PathOnHost":"/dev/a","PathInContainer":"/dev/b","CgroupPermissions":"r"}]""", JsonSerializer.Serialize(host.Devices));
        Assert.Equal("""[{"Driver":"nvidia","Count":0,"DeviceIDs":["0","2"],"Capabilities":[["compute","gpu"]],"Options":{}}]""", JsonSerializer.Serialize(host.DeviceRequests));
        Assert.Single(ConstraintEnforcer.FindViolations(ReadyNode("n1"), [task], _ => null));
        await ServiceAsync("update a --privileged=false --pid private --ipc private --device-rm /dev/a --gpus none");
        Assert.Null(Named("a").Spec.Task.Container.HostAccess);
    }

    [Theory]
    [InlineData("--device /dev/dri/../sda", "without . or ..")]
    [InlineData("--device /dev/a:/dev/b:rx", "is not of the form")]
    [InlineData("--gpus count=1,device=0", "both a count and devices")]
    [InlineData("--gpus device=", "either a count")]
    [InlineData("--pid container:a", "must be host or private")]
    public Task BadValue_IsRefused(string flags, string message) => RefusedAsync($"create {flags} x", message);

    [Fact]
    public async Task StackPlan_NamesTheFlagThatNoNodeHas()
    {
        await World.CreateAsync(ReadyNode("n1"));
        await RunAsync("services: {a: {image: x, deploy: {labels: [swarmorleans.privileged=true]}}}", exitCode: 2, ["stack", "deploy", "--dry-run", "-c", "-", "t"]);
        Assert.Contains("no node can run service t_a: missing swarmd flag --allow privileged on 1 node", LastError, StringComparison.Ordinal);
    }

    [Fact]
    public void Node_OffersTheAllowedDevicesThatExist()
    {
        var root = Directory.CreateTempSubdirectory();
        root.CreateSubdirectory("dev/dri");
        Array.ForEach(["dri/renderD128", "ttyUSB0", "sda", "nvidia0", "nvidia1", "nvidiactl"], name => File.WriteAllText($"{root}/dev/{name}", ""));
        var offer = HostDevices.Offer(new HostAccessOffer { Gpus = true, DevicePatterns = { "/dev/dri", "/dev/ttyUSB*", "/dev/net/tun" } }, root.FullName);
        root.Delete(recursive: true);
        Assert.Equal(["/dev/dri", "/dev/dri/renderD128", "/dev/ttyUSB0"], offer.Devices);
        Assert.Equal(2U, offer.GpuCount);
    }

    [Fact]
    public void AnyText_IsParsedOrRefused() =>
        Gen.OneOf("/dev/a", ":", ",", "=", "\"", "rw", "all", "1", "device", "options", "healthy", "[", "]", "::1", "127.0.0.1", "é").Array[0, 6].Select(parts => string.Concat(parts)).Seeded().Sample(
            text => new Func<string, string, object>[] { Devices.Parse, Gpus.Parse, Dependencies.Parse, Ports.Parse }
                .All(parse => Record.Exception(() => parse("field", text)) is null or InvalidValueException),
            iter: 2000);
}
