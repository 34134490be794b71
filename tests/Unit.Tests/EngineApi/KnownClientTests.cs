using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Google.Protobuf;
using SwarmOrleans.Contracts;
using SwarmOrleans.Security;
using SwarmOrleans.Tests.Unit.Control;

namespace SwarmOrleans.Tests.Unit.DockerApi;

/// <summary>What programs that drive a swarm ask for, one request after the other, and the members that they cannot do without.</summary>
public sealed class KnownClientTests : DockerApiTest
{
    private const string NodeId = "worker1idworker1idworker1";

    // Every 15 seconds: which containers are behind which service, and on which node.
    [Fact]
    public async Task Traefik_FindsServices_AndWhereTheyRun()
    {
        var network = (await PostAsync("/v1.44/networks/create", """{"Name":"web","Driver":"overlay"}""", HttpStatusCode.Created))!["Id"]!.GetValue<string>();
        await RunAsync("shop", ""","Labels":{"traefik.enable":"true"},"EndpointSpec":{"Mode":"vip"}""");

        Assert.Equal("1.55", Text((await GetAsync("/version"))!, "ApiVersion"));
        var service = Assert.Single((await GetAsync("/v1.44/services"))!.AsArray())!;
        Assert.Equal(("vip", "true"), (Text(service, "Spec", "EndpointSpec", "Mode"), Text(service, "Spec", "Labels", "traefik.enable")));
        Assert.Contains(network, (await GetAsync($"/v1.44/networks?filters={Filter("""{"scope":{"swarm":true}}""")}"))!.AsArray().Select(n => Text(n!, "Id")));
        var task = await RunningTaskAsync(service);
        Assert.Equal("10.0.0.9", Text((await GetAsync($"/v1.44/nodes/{Text(task, "NodeID")}"))!, "Status", "Addr"));
    }

    // One error on its dashboard fails the page, also for what a swarm does not have.
    [Fact]
    public async Task Portainer_ShowsTheSwarm_AndChangesAService()
    {
        using var root = RootCa.Create(World.Time.GetUtcNow());
        await StoreAsync(new Cluster
        {
            Id = "cluster1",
            Spec = new ClusterSpec { Annotations = new Annotations { Name = "default" } },
            RootCa = new RootCA { CaCert = ByteString.CopyFrom(root.CertificatePem) },
        });
        await RunAsync("shop");

        Assert.True((await GetAsync("/v1.41/info"))!["Swarm"]!["ControlAvailable"]!.GetValue<bool>());
        foreach (var list in new[] { "containers/json?all=1", "images/json", "plugins" })
        {
            Assert.Empty((await GetAsync($"/v1.41/{list}"))!.AsArray());
        }

        Assert.Empty((await GetAsync("/v1.41/volumes"))!["Volumes"]!.AsArray());
        foreach (var list in new[] { "nodes", "tasks", "services" })
        {
            Assert.NotEmpty((await GetAsync($"/v1.41/{list}"))!.AsArray());
        }

        Assert.NotNull((await GetAsync("/v1.41/networks"))!.AsArray());
        var service = (await GetAsync("/v1.41/services/shop"))!;
        service["Spec"]!["Mode"]!["Replicated"]!["Replicas"] = 4;
        await PostAsync($"/v1.41/services/{Text(service, "ID")}/update?version={service["Version"]!["Index"]}", service["Spec"]!.ToJsonString());
        Assert.Equal(4, (await GetAsync("/v1.41/services/shop"))!["Spec"]!["Mode"]!["Replicated"]!["Replicas"]!.GetValue<int>());
        await PostAsync(
            $"/v1.41/services/{Text(service, "ID")}/update?rollback=previous&version={(await GetAsync("/v1.41/services/shop"))!["Version"]!["Index"]}", service["Spec"]!.ToJsonString());
    }

    // A job starts when its service's ForceUpdate changes, and nothing else.
    [Fact]
    public async Task SwarmCronjob_StartsAJob()
    {
        const string Wanted = """{"label":{"swarm.cronjob.enable":true,"swarm.cronjob.schedule":true}}""";
        await RunAsync("job2", ""","Labels":{"swarm.cronjob.enable":"true","swarm.cronjob.schedule":"* * * * *"},"Mode":{"Replicated":{"Replicas":0}}""");
        await RunAsync("job", ""","Labels":{"swarm.cronjob.enable":"true","swarm.cronjob.schedule":"* * * * *"},"Mode":{"Replicated":{"Replicas":0}}""");
        await RunAsync("other", ""","Labels":{"swarm.cronjob.enable":"true"}""");

        Assert.Equal(["job", "job2"], (await GetAsync($"/services?filters={Filter(Wanted)}"))!.AsArray().Select(s => Text(s!, "Spec", "Name")).Order());
        var job = (await GetAsync($"/services?filters={Filter("""{"name":{"job":true}}""")}"))!.AsArray().MinBy(s => Text(s!, "Spec", "Name"), StringComparer.Ordinal)!;
        var version = job["Version"]!["Index"]!.GetValue<ulong>();
        job["Spec"]!["TaskTemplate"]!["ForceUpdate"] = version;
        job["Spec"]!["Mode"]!["Replicated"]!["Replicas"] = 1;
        await PostAsync($"/services/{Text(job, "ID")}/update?registryAuthFrom=spec&version={version}", job["Spec"]!.ToJsonString());

        var changed = (await GetAsync("/services/job"))!;
        Assert.Equal(version, changed["Spec"]!["TaskTemplate"]!["ForceUpdate"]!.GetValue<ulong>());
        Assert.Equal(0, changed["PreviousSpec"]!["TaskTemplate"]!["ForceUpdate"]!.GetValue<int>());
    }

    // It reads a service until it has an endpoint mode, and crashes on an answer without one.
    [Fact]
    public async Task Terraform_MakesAService_AndRemovesIt()
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, "/v1.44/services/create")
        {
            Content = new StringContent("""{"Name":"shop","TaskTemplate":{"ContainerSpec":{"Image":"a"}},"EndpointSpec":{}}""", Encoding.UTF8, "application/json"),
        };
        request.Headers.Add("X-Registry-Auth", Convert.ToBase64String("{}"u8));
        using var created = await SendAsync(request);
        var id = Text(JsonNode.Parse(await created.Content.ReadAsStringAsync(Stop))!, "ID");

        Assert.Single((await GetAsync("/v1.44/services"))!.AsArray());
        Assert.Equal("vip", Text((await GetAsync($"/v1.44/services/{id}"))!, "Spec", "EndpointSpec", "Mode"));
        await AnswerAsync(HttpStatusCode.OK, HttpMethod.Delete, $"/v1.44/services/{id}");
        await RefusedAsync(HttpStatusCode.NotFound, $"service {id} not found", HttpMethod.Get, $"/v1.44/services/{id}");
        await RefusedAsync(HttpStatusCode.NotFound, "No such container: c1", HttpMethod.Get, "/v1.44/containers/c1/json");
    }

    private async Task<JsonNode> RunningTaskAsync(JsonNode service) => Assert.Single((await GetAsync(
        $"/v1.44/tasks?filters={Filter($$"""{"service":{"{{Text(service, "ID")}}":true},"desired-state":{"running":true} }""")}"))!.AsArray())!;

    private async Task RunAsync(string name, string more = "")
    {
        var id = await CreateServiceAsync(name, more);
        if (World.Store.Current.Find<Node>(NodeId) is null)
        {
            await StoreAsync(new Node { Id = NodeId, Spec = new NodeSpec(), Status = new NodeStatus { State = NodeStatus.Types.State.Ready, Addr = "10.0.0.9" } });
        }

        await StoreAsync(ControlWorld.TaskOf(World.Store.Current.Find<Service>(id)!, $"task-of-{name}", TaskState.Running, nodeId: NodeId));
    }

    private static string Filter(string json) => Uri.EscapeDataString(json);

    private static string Text(JsonNode json, params ReadOnlySpan<string> path)
    {
        foreach (var name in path)
        {
            json = json[name]!;
        }

        return json.GetValue<string>();
    }
}
