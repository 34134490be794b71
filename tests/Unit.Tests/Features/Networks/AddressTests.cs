using SwarmOrleans.Agent.Networks;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Networks;
using SwarmOrleans.Orchestration.Networks;
using SwarmOrleans.Silo.Dispatching;
using SwarmOrleans.Tests.Unit.Agent.Networks;
using SwarmOrleans.Tests.Unit.Control;
using SwarmOrleans.Tests.Unit.SpecCoverage;

namespace SwarmOrleans.Tests.Unit.ServiceSettings;

/// <summary>Host addresses of ports, fixed addresses of tasks, and what an update through the Docker API keeps.</summary>
public sealed class AddressTests : ReconciledTest
{
    [Fact]
    public async Task BoundPort_IsHiddenFromEarlierAgents_AndListensOnItsAddressesOnly()
    {
        await CreateAsync("-p 127.0.0.1:53:53/udp -p 192.0.2.1:53:53/udp -p 0.0.0.0:80:80");
        var item = NetworkItems.Of(Named("a"), World.Store.Current, new HashSet<string>())!;
        Assert.Equal(80U, Assert.Single(item.Service.Ports).PublishedPort);
        var task = NetworkWorld.TaskItem("t2", "n2", "10.1.0.6");
        item.Service.Id = task.Task.ServiceId;
        var plan = RouterPlanTests.Plan(NetworkWorld.State(item, task))!;
        var router = new RouterModel();
        router.Run(RouterScript.Restore(plan, new LoadBalancerRules()));
        Assert.Equal(["tcp . 80"], router.KeysOf("host ip ports"));
        Assert.Equal(["127.0.0.1 . udp . 53", "192.0.2.1 . udp . 53"], router.KeysOf("host ip bound"));

        item.Service.BoundPorts.RemoveAt(1);
        var changed = RouterPlanTests.Plan(NetworkWorld.State(item, task))!;
        var stale = StaleFlows.After(changed.ChangeFrom(plan), changed)!;
        bool IsStale(string address) => stale.OnHost(new UdpFlow(Subnet.TryParseAddress(address)!.Value, 53, plan.Self.RouterEnd));
        Assert.Equal((true, false), (IsStale("192.0.2.1"), IsStale("127.0.0.1")));
    }

    [Theory]
    [InlineData("8080:3000", 80U, 3000U)]
    [InlineData("published=8080,target=80,mode=host", 80U, 80U)]
    [InlineData("9090:3000", null, null)]
    public async Task ChangedPort_LeadsToTheOldTarget_UntilANewTaskServesIt(string port, uint? before, uint? after)
    {
        await CreateAsync("-p 8080:80");
        var old = NetworkWorld.TaskItem("t2", "n2", "10.1.0.6");
        old.Task.PortsKey = EarlierPorts.KeyOf(Named("a").Spec.Endpoint);
        await ServiceAsync($"update a -p {port}");
        var item = NetworkItems.Of(Named("a"), World.Store.Current, new HashSet<string>())!;
        item.Service.Id = old.Task.ServiceId;

        Assert.Equal(before, TargetWith(item, old));
        Assert.Equal(after, TargetWith(item, old, NetworkWorld.TaskItem("t3", "n2", "10.1.0.7")));
        Assert.Null(TargetWith(item));

        static uint? TargetWith(params NetworkItem[] items) =>
            RouterPlanTests.Plan(NetworkWorld.State(items))!.Ports.Find(("tcp", 8080))?.Target;
    }

    [Fact]
    public async Task DynamicPort_GetsTheAddressOfAnUpdate()
    {
        await CreateAsync("-p 80");
        await ServiceAsync("update a -p 127.0.0.1::80");
        Assert.Equal("127.0.0.1", Assert.Single(Named("a").Endpoint.Ports).HostIp);
    }

    [Fact]
    public async Task DockerUpdate_KeepsWhatItsClientCannotSend()
    {
        await CreateAsync("-p 127.0.0.1:80:80 -p 192.0.2.1:80:80 --network name=net,ip=10.9.0.2 --privileged -l swarmorleans.pid=host --device /dev/a --gpus 1 "
            + "--shm-size 1g --pull-policy never --depends-on b:healthy:optional --schedule @daily --schedule-deadline 1m");
        var before = Named("a").Spec;
        await DockerUpdateAsync(_ => { });
        Assert.Equal(before, Named("a").Spec);
        await DockerUpdateAsync(s => s.Annotations.Labels.Clear());
        Assert.True(Named("a").Spec.Task.Container.HostAccess is { Privileged: true, HostPid: false });
        await DockerUpdateAsync(s => s.Endpoint = new EndpointSpec { Ports = { ControlWorld.Port(81), ControlWorld.Port(90, target: 90) } });
        Assert.Equal(["127.0.0.1:81", "192.0.2.1:81", ":90"], Named("a").Spec.Endpoint.Ports.Select(p => $"{p.HostIp}:{p.PublishedPort}"));
    }

    [Fact]
    public async Task FixedAddress_IsNotAllocatedToOthers_WhileItsServiceExists()
    {
        await CreateAsync("--network name=net,ip=10.9.0.2");
        var (book, network) = (new AddressBook(_ => { }), World.Store.Current.FindByName<Network>("net")!.Clone());
        (network.DriverState, network.Ipam) = (new Driver { Name = "overlay" }, network.Spec.Ipam);
        book.SetNetwork(network.Id, network);
        book.Set(null, Named("a"));
        Assert.Null(book.Take(network.Id, AddressEnd.Low));
        book.Release(book.Take(network.Id, AddressEnd.Low, "10.9.0.2")!.Value);
        book.Set(Named("a"), null);
        Assert.Equal("10.9.0.2/30", book.Take(network.Id, AddressEnd.Low)?.Address);
    }

    [Theory]
    [InlineData("-p [::1]:80:80", "IPv4 only")]
    [InlineData("-p 127.0.0.1:80:80 -p 80:80", "duplicate published port")]
    [InlineData("-p localhost:80:80", "is not an IP address")]
    [InlineData("--network name=net,ip=10.9.0.2", "is also that of a")]
    [InlineData("--network name=net,ip=10.9.0.1", "not a usable IPv4 address")]
    [InlineData("--network name=net,ip=10.8.0.2", "not a usable IPv4 address")]
    [InlineData("--network name=net,ip=10.9.0.2 --replicas 2", "at most one replica")]
    [InlineData("--network name=net,ip=10.9.0.2 --update-order start-first", "stop-first")]
    public async Task BadAddress_IsRefused(string flags, string message)
    {
        await CreateAsync("--network name=net,ip=10.9.0.2");
        await RefusedAsync($"create {flags} x", message);
    }

    private async Task CreateAsync(string flags)
    {
        await World.CreateIngressAsync();
        await DoAsync("network", "create", "--name=net", "--subnet=10.9.0.0/30", "--gateway=10.9.0.1");
        await ServiceAsync($"create --name a {flags} x");
    }

    private Task<Service> DockerUpdateAsync(Action<ServiceSpec> change)
    {
        var spec = SpecCoverageTests.ThroughDockerJson(Named("a").Spec);
        change(spec);
        return World.Services.UpdateAsync(new UpdateServiceRequest { ServiceId = Named("a").Id, ServiceVersion = Named("a").Meta.Version, Spec = spec, KeepSettings = true }, ControlWorld.Stop);
    }
}
