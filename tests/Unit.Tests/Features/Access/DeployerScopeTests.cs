using System.Net;
using System.Net.WebSockets;
using System.Text;
using Grpc.Core;
using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Constraints;
using SwarmOrleans.Control.Nodes;
using SwarmOrleans.Store;
using static SwarmOrleans.Tests.Unit.Control.DeployerWorld;

namespace SwarmOrleans.Tests.Unit.Control;

/// <summary>What a deployer owns, reads and enters, through each front end.</summary>
public sealed class DeployerScopeTests : IAsyncLifetime
{
    private readonly DeployerWorld _world = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public ValueTask InitializeAsync() => _world.InitializeAsync();

    public ValueTask DisposeAsync() => _world.DisposeAsync();

    [Fact]
    public async Task Project_IsDeployedOwnedAndRemoved()
    {
        var file = Path.Combine(_world.StateDirectory, "compose.yaml");
        await File.WriteAllTextAsync(file, """
            services:
              web: { image: web, restart: always, volumes: ["data:/data", "./ca.pem:/ca.pem:ro"], secrets: [key], depends_on: [db], tmpfs: ["/tmp:size=64m,noexec"] }
              db: { image: db, restart: always, volumes: ["data:/data"], cap_drop: [ALL], security_opt: ["no-new-privileges:true"] }
            volumes: { data: {} }
            secrets: { key: { file: ./cert.pem } }
            """, Stop);
        var up = $"compose -f {file} -p shop up --no-wait";
        Assert.Matches("Would create service shop_web", await RunAsync(_world.Grpc, $"{up} --dry-run", succeeds: false));
        Assert.Empty(_world.View.Cluster!.StackGrants);

        await RunAsync(_world.Grpc, up);
        var deployed = _world.View;
        await RunAsync(_world.Grpc, up);

        Assert.Equal(ObjectsOf(deployed), ObjectsOf(_world.View));
        Assert.Equal(("shop", "shop", "shop"), (deployed.FindByName<Service>("shop_web")!.Owner, deployed.FindByName<Secret>("shop_key")!.Owner, deployed.FindByName<Network>("shop_default")!.Owner));
        Assert.Matches("shop +shop_data", await RunAsync(_world.Grpc, "grant ls"));
        Assert.Matches("shop_web", (await SendAsync(_world.Browser, "GET", "/")).Text);
        Assert.Matches("stack bank is outside", await RunAsync(_world.Grpc, $"compose -f {file} -p bank up --no-wait", succeeds: false));
        await RunAsync(_world.Grpc, "stack rm shop --detach");
        Assert.Null(_world.View.FindByName<Secret>("shop_key"));
    }

    [Fact]
    public async Task HotFixOfAnAdministrator_DoesNotLockOutTheDeployer()
    {
        var file = Path.Combine(_world.StateDirectory, "compose.yaml");
        var up = $"compose -f {file} -p shop up --no-wait";
        await WriteAsync("key", "first");
        await RunAsync(_world.Grpc, up);
        await WriteAsync("key", "fixed");
        await RunAsync(_world.Admin, up);
        Assert.Matches("Nothing has changed", await RunAsync(_world.Grpc, up));

        // A secret that the stack never owned stays the administrator's.
        await WriteAsync("private", "theirs");
        await RunAsync(_world.Admin, up);
        Assert.Matches("grant adopt shop", await RunAsync(_world.Grpc, up, succeeds: false));
        await WriteAsync("key", "next");
        await RunAsync(_world.Grpc, up);
        await RunAsync(_world.Grpc, "stack rollback shop 2 --detach");
        Assert.Matches("not granted", await RunAsync(_world.Grpc, "stack rollback shop 3 --detach", succeeds: false));

        async Task WriteAsync(string secret, string content)
        {
            await File.WriteAllTextAsync(Path.Combine(_world.StateDirectory, "content"), content, Stop);
            await File.WriteAllTextAsync(file, $$"""
                services:
                  web: { image: web, restart: always, secrets: [{{secret}}] }
                secrets:
                  {{secret}}: { file: ./content }
                """, Stop);
        }
    }

    [Fact]
    public async Task TimeZoneFiles_AreMountedReadOnly_AndNeverCreated()
    {
        var file = Path.Combine(_world.StateDirectory, "compose.yaml");
        var up = $"compose -f {file} -p shop up --no-wait";
        await WriteAsync("/etc/localtime:/etc/localtime:ro, /etc/timezone:/etc/timezone:ro");
        await RunAsync(_world.Grpc, up);
        Assert.Matches("Nothing has changed", await RunAsync(_world.Admin, up));
        Assert.Matches("Nothing has changed", await RunAsync(_world.Grpc, up));
        await RunAsync(_world.Admin, $"compose -f {file} -p blog up --no-wait");

        Assert.Equal([false, false], Creates("shop_web"));
        Assert.Equal([true, true], Creates("blog_web"));
        string[] others = ["/etc/localtime:/t", "/etc/localtime/x:/t:ro", "/etc/localtime:/t:ro,shared", "/proc:/t:ro"];
        foreach (var mount in others)
        {
            await WriteAsync($"'{mount}'");
            Assert.Matches("a deployer cannot .*bind", await RunAsync(_world.Grpc, up, succeeds: false));
        }

        IEnumerable<bool> Creates(string name) => _world.View.FindByName<Service>(name)!.Spec.Task.Container.Mounts
            .Select(mount => mount.BindOptions?.Createmountpoint == true);

        Task WriteAsync(string mounts) => File.WriteAllTextAsync(
            file, $$"""services: { web: { image: web, restart: always, volumes: [{{mounts}}] } }""", Stop);
    }

    [Fact]
    public async Task NameAndLabel_GiveNoOwnership_UntilAnAdministratorAdopts()
    {
        await RunAsync(_world.Admin, "service create --detach --name shop_web --image web --label com.docker.stack.namespace=shop");
        var id = _world.View.FindByName<Service>("shop_web")!.Id;

        await AssertDeniedAsync("outside", _world.Control.RemoveServiceAsync(new() { ServiceId = id }, cancellationToken: Stop));
        await AssertDeniedAsync("grant adopt shop", new Stacks.StacksClient(_world.Grpc).DeployStackAsync(new() { Name = "shop", Prune = true, DryRun = true }, cancellationToken: Stop));
        Assert.Equal(HttpStatusCode.NotFound, (await SendAsync(_world.Docker, "DELETE", $"/services/{id}")).Status);
        AssertDenied("outside", await _world.ActAsync("shop_web", "remove"));
        Assert.Matches("permission denied", await RunAsync(_world.Grpc, "grant adopt shop", succeeds: false));

        Assert.Equal("service shop_web\n", await RunAsync(_world.Admin, "grant adopt shop"));
        await RunAsync(_world.Admin, "service update shop_web --detach --label-rm com.docker.stack.namespace");
        Assert.Equal(HttpStatusCode.OK, (await SendAsync(_world.Docker, "DELETE", $"/services/{id}")).Status);
    }

    [Fact]
    public async Task ServiceOfAnotherStack_IsNeitherAssessedNorStartedNorAwaited()
    {
        await RunAsync(_world.Admin, "service create --detach --name other_web --image web");
        await RunAsync(_world.Grpc, "service create --detach --name shop_web --image web");
        var other = _world.View.FindByName<Service>("other_web")!.Id;
        var own = _world.View.FindByName<Service>("shop_web")!.Id;
        var lifecycle = new ServiceLifecycle.ServiceLifecycleClient(_world.Grpc);
        var options = new CallOptions(cancellationToken: Stop);

        var listed = await new Assessments.AssessmentsClient(_world.Grpc)
            .ListAssessmentsAsync(new() { ServiceIds = { other, own, "unknown" } }, options);

        Assert.Equal(own, Assert.Single(listed.Assessments).Service.Id);
        var awaiting = new StartServicesRequest { ServiceIds = { own }, AwaitedServiceIds = { other } };
        await AssertDeniedAsync("outside", lifecycle.StartServicesAsync(new() { ServiceIds = { other } }, options));
        await AssertDeniedAsync("outside", lifecycle.StartServicesAsync(awaiting, options));
    }

    [Fact]
    public async Task OtherStacks_AreHidden()
    {
        foreach (var kind in (string[])["service", "task", "secret", "config", "network", "volume", "route"])
        {
            var list = kind == "volume" ? "volume ls --local -q" : $"{kind} ls";
            Assert.Matches("bank_", await RunAsync(_world.Admin, list));
            Assert.DoesNotMatch("bank_", await RunAsync(_world.Grpc, list));
            Assert.DoesNotMatch("bank_", (await SendAsync(_world.Docker, "GET", $"/{kind}s")).Text);
        }

        var reader = await _world.LogInAsync("ana");
        foreach (var page in (string[])["/", "/files", "/volumes", "/nodes/n1", "/services/bank_db", "/tasks/bank_task"])
        {
            Assert.Matches("bank_", (await SendAsync(reader, "GET", page)).Text);
            var (status, text) = await SendAsync(_world.Browser, "GET", page);
            Assert.Equal(page.Contains("bank_", StringComparison.Ordinal) ? HttpStatusCode.NotFound : HttpStatusCode.OK, status);
            Assert.DoesNotMatch("bank_", text);
        }

        Assert.Equal(HttpStatusCode.NotFound, (await SendAsync(_world.Browser, "GET", "/backups")).Status);
        await AssertDeniedAsync("outside", _world.Control.GetConfigAsync(new() { ConfigId = "bank_conf" }, cancellationToken: Stop));
        await AssertDeniedAsync("outside", _world.Control.GetTaskAsync(new() { TaskId = "bank_task" }, cancellationToken: Stop));
    }

    [Fact]
    public async Task Logs_NeedAGrant_WhichAllowsNothingElse()
    {
        foreach (var selector in (LogSelector[])[new() { ServiceIds = { "bank_db" } }, new() { TaskIds = { "bank_task" } }, new() { NodeIds = { "n1" } }])
        {
            using var call = new Logs.LogsClient(_world.Grpc).SubscribeLogs(new() { Selector = selector }, cancellationToken: Stop);
            Assert.Equal(StatusCode.PermissionDenied, (await Assert.ThrowsAsync<RpcException>(() => call.ResponseStream.MoveNext(Stop))).StatusCode);
        }

        Assert.Equal(HttpStatusCode.NotFound, (await SendAsync(_world.Docker, "GET", "/services/bank_db/logs?stdout=1")).Status);
        Assert.Matches("permission denied", await FirstMessageAsync(_world.Browser, "/log/services/bank_db"));

        // Without tasks, the log ends at once.
        await _world.CommitAsync(new StoreTransaction().Remove<SwarmTask>("bank_task"));
        await RunAsync(_world.Admin, "grant add shop --logs bank_db");
        await RunAsync(_world.Grpc, "service logs bank_db");
        Assert.Equal(HttpStatusCode.OK, (await SendAsync(_world.Docker, "GET", "/services/bank_db/logs?stdout=1")).Status);
        Assert.Equal(HttpStatusCode.OK, (await SendAsync(_world.Browser, "GET", "/services/bank_db")).Status);
        Assert.DoesNotMatch("hunter2", $"{await _world.Control.GetServiceAsync(new() { ServiceId = "bank_db" }, cancellationToken: Stop)}");
        AssertDenied("outside", await SendAsync(_world.Docker, "DELETE", "/services/bank_db"));
    }

    [Fact]
    public async Task ProcessNodes_RunNoTaskOfADeployer()
    {
        await RunAsync(_world.Grpc, "service create --detach --name shop_web --image web");
        await RunAsync(_world.Grpc, "service update shop_web --detach --constraint-rm node.executor==docker");
        var constraint = PlacementConstraint.Parse(Assert.Single(_world.View.FindByName<Service>("shop_web")!.Spec.Task.Placement.Constraints));
        foreach (var node in _world.View.All<SwarmOrleans.Contracts.Node>().Select(n => n.Clone()))
        {
            Assert.True(constraint.Matches(node));
            node.Description.Engine = new() { EngineVersion = ProcessNodes.EngineVersion };
            Assert.False(constraint.Matches(node));
            await _world.CommitAsync(new StoreTransaction().Update(node));
        }

        Assert.Matches("process tasks", await RunAsync(_world.Grpc, "service create --detach --name shop_sh --image sh", succeeds: false));
        AssertDenied("process tasks", await SendAsync(_world.Docker, "POST", "/services/create", """{"Name":"shop_sh","TaskTemplate":{"ContainerSpec":{"Image":"sh"}}}"""));
        AssertDenied("process tasks", await _world.ActAsync("shop_web", "restart"));
    }

    [Fact]
    public async Task Sessions_NeedOwnership_AndATaskWithinTheLimits()
    {
        await RunAsync(_world.Grpc, "service create --detach --name shop_web --image web");
        await RunAsync(_world.Admin, "service update shop_web --detach --cap-add SYS_ADMIN");
        var web = _world.View.FindByName<Service>("shop_web")!;
        SwarmTask TaskOf(string id, ServiceSpec spec) => new() { Id = id, ServiceId = web.Id, NodeId = "n1", Spec = spec.Task, Status = new() { State = TaskState.Running } };
        await _world.CommitAsync(new StoreTransaction().Create(TaskOf("plain", web.PreviousSpec)).Create(TaskOf("capable", web.Spec)));
        var command = new ExecSpec { Command = { "psql", "hunter2" }, Env = { "PASSWORD=hunter2" } };
        foreach (var request in (ExecRequest[])[new() { Exec = command }, new() { Run = command }, new() { Copy = new() { Path = "/etc" } }, new() { PortForward = 80 }])
        {
            Assert.Matches("outside", await SessionErrorAsync(new(request) { Target = "bank_db" }));
            Assert.Matches("capability_add", await SessionErrorAsync(new(request) { Target = request.Run is null ? "capable" : "shop_web" }));
        }

        var terminal = await _world.LogInAsync("dev --stack shop --exec");
        AssertDenied("without --exec", await SendAsync(_world.Browser, "GET", "/terminal/plain"));
        Assert.Equal(HttpStatusCode.NotFound, (await SendAsync(terminal, "GET", "/terminal/bank_task")).Status);
        Assert.Matches("outside", await FirstMessageAsync(terminal, "/terminal/bank_task/socket", "24 80"));
        Assert.Matches("capability_add", await FirstMessageAsync(terminal, "/terminal/capable/socket", "24 80"));

        // It is authorized, and fails only because the node has no agent.
        Assert.StartsWith("node n1", await SessionErrorAsync(new() { Target = "plain", Exec = command }), StringComparison.Ordinal);
        var audit = await RunAsync(_world.Admin, "audit --user ci");
        Assert.Matches(@"(?s)Exec .* denied .*Run .* denied .*Copy .* denied .*PortForward .* denied .*Exec +task \S*plain +started +psql\n$", audit);
        Assert.DoesNotMatch("hunter2", audit);
        Assert.Empty(SwarmOrleans.Control.Access.AuditRecords.DetailOf(new ExecRequest { Run = new() { Command = { "-phunter2" } } }, null));
    }

    [Theory]
    [InlineData("bank_db", "{}", "outside|does not belong")]
    [InlineData("other_job", "{}", "must begin with shop_")]
    [InlineData("shop_job", "{'capabilityAdd':['CAP_SYS_ADMIN']}", "capability_add")]
    [InlineData("shop_job", "{'mounts':[{'type':'BIND','source':'/srv','target':'/m'}]}", "bind mounts")]
    [InlineData("shop_job", "{'mounts':[{'type':'VOLUME','source':'shop_old','target':'/m'}]}", "is not granted")]
    [InlineData(
        "shop_job", "{'secrets':[{'secretId':'bank_key','secretName':'bank_key','file':{'name':'k'}}]}", "not granted")]
    public async Task OneOffSpec_HasTheLimitsOfAService(string name, string container, string reason)
    {
        var spec = OneOffSpec(name, container);

        var run = new ExecRequest { Target = name, Run = new(), ServiceSpec = spec };
        Assert.Matches(reason, await SessionErrorAsync(run));

        var request = new DeployStackRequest { Name = "shop", OneOffService = spec };
        using var deploy = new Stacks.StacksClient(_world.Grpc).DeployStackAsync(request, cancellationToken: Stop);
        Assert.Matches(reason, (await Assert.ThrowsAsync<RpcException>(() => deploy.ResponseAsync)).Status.Detail);
        Assert.Empty(_world.View.Tasks.WithoutService());
    }

    [Fact]
    public async Task OneOffSpec_MakesTheStackOwnItsNewVolume()
    {
        var spec = OneOffSpec("shop_job", "{'mounts':[{'type':'VOLUME','source':'shop_new','target':'/m'}]}");
        using var call = new TaskExec.TaskExecClient(_world.Grpc).Run(cancellationToken: Stop);
        using var stream = new NodeStream("the manager", call.ResponseStream, call.RequestStream);

        await stream.SendAsync(new ExecRequest { Target = "shop_job", Run = new(), ServiceSpec = spec }, Stop);
        var answer = stream.ReceiveAsync<ExecOutput>(Stop);
        while (_world.View.Tasks.WithoutService().Count == 0)
        {
            Assert.False(answer.IsFaulted, answer.Exception?.Message);
            await Task.Delay(10, Stop);
        }

        Assert.Equal(["shop_new"], _world.View.Cluster!.StackGrants.Single().OwnedVolumes);
        var task = _world.View.Tasks.WithoutService().Single();
        Assert.Contains("node.executor==docker", task.Spec.Placement.Constraints);
    }

    private static ServiceSpec OneOffSpec(string name, string container)
    {
        var task = new TaskSpec { Container = ContainerSpec.Parser.ParseJson(container.Replace('\'', '"')) };
        task.Container.Image = "job";
        return new ServiceSpec { Annotations = new() { Name = name }, Task = task, Replicated = new() };
    }

    private static async Task<string> FirstMessageAsync(HttpClient browser, string path, string? greeting = null)
    {
        using var socket = new ClientWebSocket();
        await socket.ConnectAsync(new Uri($"ws://{browser.BaseAddress!.Authority}{path}"), browser, Stop);
        if (greeting is not null)
        {
            await socket.SendAsync(Encoding.UTF8.GetBytes(greeting), WebSocketMessageType.Text, endOfMessage: true, Stop);
        }

        var buffer = new byte[4096];
        return Encoding.UTF8.GetString(buffer, 0, (await socket.ReceiveAsync(buffer, Stop)).Count);
    }

    private async Task<string> SessionErrorAsync(ExecRequest request)
    {
        var (client, options) = (new TaskExec.TaskExecClient(_world.Grpc), new CallOptions(cancellationToken: Stop));
        using var call = request switch
        {
            { Exec: not null } => client.Exec(options),
            { Run: not null } => client.Run(options),
            { Copy: not null } => client.Copy(options),
            _ => client.PortForward(options),
        };
        using var stream = new NodeStream("the manager", call.ResponseStream, call.RequestStream);
        await stream.SendAsync(request, Stop);
        var error = await Assert.ThrowsAsync<NodeStreamException>(() => stream.ReceiveAsync<ExecOutput>(Stop));
        await call.RequestStream.CompleteAsync();
        Assert.False(await call.ResponseStream.MoveNext(Stop));
        return error.Message;
    }
}
