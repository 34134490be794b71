extern alias Sdk;

using System.Net;
using System.Text.Json.Nodes;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using SwarmOrleans.Cli.CommandTree;
using SwarmOrleans.Contracts;
using SwarmOrleans.EngineApi;
using SwarmOrleans.EngineApi.Membership;
using SwarmOrleans.Silo.ControlApi;
using SwarmOrleans.Silo.Explaining;

using SwarmOrleans.Silo.Planning;
using SwarmOrleans.Tests.Unit.CommandLine;
using SwarmOrleans.Tests.Unit.Control;
using SwarmOrleans.Tests.Unit.DockerApi;
using SwarmOrleans.Tests.Unit.History;

using SwarmOrleans.Tests.Unit.Remedies;
using SwarmOrleans.Web;
using SdkMessages = Sdk::SwarmOrleans.Contracts;
using SwarmClient = Sdk::SwarmOrleans.Client.SwarmClient;

namespace SwarmOrleans.Tests.Unit.Admitting;

/// <summary>Every real front end, in this process, on one manager in virtual time.</summary>
public abstract class FrontEndTest : MonitoredTest, ILocalNode, IAsyncDisposable
{
    private const string PolicyLabel = "swarmorleans.volume-affinity";

    private readonly SortedDictionary<string, Edit> _file = new(StringComparer.Ordinal);
    private readonly List<WebApplication> _servers = [];
    private HttpClient? _http;

    private protected FrontEndTest()
    {
        MoreServices.Add(new HistoryWorld(Store, Swarm.Time).ServiceEvents);
        MoreServices.Add(Directories);
        MoreServices.Add(new RecordedChanges());
    }

    public string StateDirectory { get; } = Directory.CreateTempSubdirectory("fronts-").FullName;

    public string Hostname => "a";

    public LocalNodeState State => LocalNodeState.Active;

    string ILocalNode.Error => "";

    public string NodeId => "a";

    public string Address => "127.0.0.1";

    public bool IsManager => true;

    public IReadOnlyList<(string NodeId, string Address)> Managers => [];

    private protected TestDirectories Directories { get; } = new() { NodeId = "a", Root = "" };

    private protected FrontEnd Front { get; set; }

    /// <summary>Runs once, when the next deployment has begun and is about to be sent.</summary>
    private protected Func<Task>? DuringBuild { get; set; }

    /// <summary>The rest of the file, after its services.</summary>
    private protected string Footer { get; set; } = "volumes: {data: }";

    /// <summary>How much virtual time passes after each change.</summary>
    private protected int SettleSeconds { get; set; } = 40;

    private protected bool Prunes { get; set; } = true;

    /// <summary>Each change that has a dry run is preceded by it, and must give the same warnings.</summary>
    private protected bool ComparesDryRuns { get; set; }

    private ServicePlanner Planner => field ??= new(Store, new RandomIdSource(new Random(9)), Swarm.Time);

    private string Socket => Path.Combine(StateDirectory, "api.sock");

    private string FilePath => Path.Combine(StateDirectory, "compose.yaml");

    public Task WaitForManagerAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        _http?.Dispose();
        foreach (var server in _servers)
        {
            await server.StopAsync(new CancellationToken(canceled: true));
            await server.DisposeAsync();
        }

        Planner.Dispose();
        Directory.Delete(StateDirectory, recursive: true);
        GC.SuppressFinalize(this);
    }

    /// <summary>Edits the file, deploys it, and lets the release end.</summary>
    private protected async Task<Answer> DeployAsync(params Edit[] edits)
    {
        foreach (var edit in edits)
        {
            _file[edit.Service] = edit.Over(_file.GetValueOrDefault(edit.Service));
        }

        var services = string.Concat(_file.Values.Where(edit => !edit.Removes).Select(edit => edit.ToYaml()));
        await File.WriteAllTextAsync(FilePath, $"version: '3.9'\nservices:\n{services}{Footer}\n", Stop);
        var answer = await PlanAndRunAsync(Front == FrontEnd.Stack
            ? $"stack deploy shop -c {FilePath} --prune={Prunes} --detach"
            : $"compose -p shop -f {FilePath} up --no-wait --no-push-local --resolve-image never "
                + $"--remove-orphans={Prunes}");
        await PassAsync(SettleSeconds);
        return answer;
    }

    /// <summary>Makes the change through the front end under test.</summary>
    private protected async Task<Answer> ChangeAsync(Edit edit)
    {
        var answer = await (Front switch
        {
            FrontEnd.Compose when edit.RollsBack => PlanAndRunAsync("compose -p shop rollback --detach"),
            FrontEnd.Compose when edit.Replicas is { } replicas =>
                RunAsync($"compose -p shop -f {FilePath} scale {edit.Service}={replicas}"),
            FrontEnd.Stack when edit.RollsBack => PlanAndRunAsync("stack rollback shop --detach"),
            FrontEnd.Compose or FrontEnd.Stack => DeployAsync(edit),
            FrontEnd.Service when edit is { RollsBack: false, Removes: false, Replicas: null } =>
                PlanAndRunAsync($"service {ArgumentsOf(edit)}"),
            FrontEnd.Service => RunAsync($"service {ArgumentsOf(edit)}"),
            FrontEnd.Console => InConsoleAsync(edit),
            FrontEnd.DockerApi => ByDockerApiAsync(edit),
            _ => BySdkAsync(edit),
        });
        await PassAsync(SettleSeconds);
        return answer;
    }

    private protected async Task<Answer> RunAsync(string line)
    {
        await using var output = new StringWriter();
        var manager = new LoopbackInvoker(Api(Planner)) { Before = BeforeAsync };
        var status = await SwarmctlCommand.Create(output, output, _ => manager).RunAsync(line.Split(' '));
        TestContext.Current.TestOutputHelper?.WriteLine($"$ {line}\n{output}");
        return new Answer(status == 0, output.ToString());

        async Task BeforeAsync(string method)
        {
            if (method == "DeployStack" && DuringBuild is { } overtake)
            {
                DuringBuild = null;
                await overtake();
            }

            await PassAsync(method == "ListAssessments" ? 5 : 0);
        }
    }

    private protected async Task<Answer> PlanAndRunAsync(string line)
    {
        var plan = ComparesDryRuns && DuringBuild is null ? await RunAsync($"{line} --dry-run") : null;
        var answer = await RunAsync(line);

        // After a wait, the situation is another one.
        if (plan is not null && !answer.Text.Contains("Waiting for the running", StringComparison.Ordinal))
        {
            Assert.Equal(WarningsOf(plan), WarningsOf(answer));
        }

        return answer;

        static IEnumerable<string> WarningsOf(Answer answer) =>
            answer.Text.Split('\n').Where(text => text.Split(':')[0] is "Warning" or "Error");
    }

    private static string ArgumentsOf(Edit edit) => edit switch
    {
        { RollsBack: true } => $"rollback {edit.Name}",
        { Removes: true } => $"rm {edit.Name}",
        { Replicas: { } replicas } => $"scale {edit.Name}={replicas}",
        { Volume: { } volume } => $"update {edit.Name} --mount-add src=shop_{volume},dst=/data"
            + (edit.Setting is null ? "" : $" --label-add {edit.SettingKey}={edit.SettingValue}"),
        { Constraint: { } constraint } => $"update {edit.Name} --constraint-add {constraint}",
        { Megabytes: { } size } => $"update {edit.Name} --reserve-memory {size}MiB",
        { Policy: { } policy } => $"update {edit.Name} --label-add {PolicyLabel}={policy}",
        { Setting: not null } => $"update {edit.Name} --label-add {edit.SettingKey}={edit.SettingValue}",
        { Port: { } port } => $"update {edit.Name} --publish-add {port}:80",
        _ => $"update {edit.Name} --image {edit.Image}",
    };

    private async Task StartAsync(WebApplication server)
    {
        _servers.Add(server);
        await server.StartAsync(Stop);
    }

    private protected async Task<Answer> SendAsync(string method, string path, string? body = null)
    {
        var (status, text) = await DeployerWorld.SendAsync(_http!, method, path, body);
        return new Answer(status < HttpStatusCode.BadRequest, text);
    }

    /// <summary>From then on, <see cref="SendAsync"/> reaches the console, as an operator.</summary>
    private protected async Task OpenConsoleAsync()
    {
        if (_http is null)
        {
            var options = new WebConsoleOptions(new IPEndPoint(IPAddress.Loopback, 0), null);
            var manager = new LoopbackInvoker(Api(Planner));
            var logs = NullLoggerFactory.Instance;
            await StartAsync(WebConsole.Build(options, Store, manager, () => null, TimeProvider.System, logs));
            _http = new HttpClient(new SocketsHttpHandler { AllowAutoRedirect = false });
            _http.BaseAddress = new Uri(_servers[0].Urls.Single());
            await SendAsync("POST", "/login", $"token={(await CtlAsync("access create ana --role operator")).Trim()}");
        }
    }

    private async Task<Answer> InConsoleAsync(Edit edit)
    {
        await OpenConsoleAsync();
        var action = edit switch
        {
            { RollsBack: true } => "act=rollback",
            { Removes: true } => "act=remove",
            { Replicas: { } replicas } => $"act=scale&to={replicas}",
            { Image: { } image } => $"act=image&to={image}",
            _ => "act=edit",
        };
        var service = Swarm.Service(edit.Service);
        var path = $"/services/{service.Id}/change";
        var plan = await SendAsync("GET", $"{path}?{action}");
        var version = edit.Removes ? 0 : service.SpecVersion.Index;
        var done = await SendAsync("POST", path, $"{action}&version={version}");
        return done with { Text = plan.Text + done.Text };
    }

    /// <summary>From then on, <see cref="SendAsync"/> reaches the Docker API.</summary>
    private protected async Task OpenDockerApiAsync()
    {
        if (_http is null)
        {
            var options = new EngineApiOptions { Sockets = [Socket], Random = new Random(1) };

            // The server's threads lack the test's context.
            var observer = SwarmOrleans.Control.Admission.ServiceAdmission.Observer.Value;
            var manager = new LoopbackInvoker(Api(Planner))
            {
                Before = _ =>
                {
                    SwarmOrleans.Control.Admission.ServiceAdmission.Observer.Value = observer;
                    return Task.CompletedTask;
                },
            };
            await StartAsync(EngineApiServer.Build(options, manager, this, null!, NullLoggerFactory.Instance));
            _http = new HttpClient(UnixSocketHandler.To(Socket)) { BaseAddress = new Uri("http://docker") };
        }
    }

    private async Task<Answer> ByDockerApiAsync(Edit edit)
    {
        await OpenDockerApiAsync();
        var path = $"/v1.44/services/{edit.Name}";
        var service = JsonNode.Parse((await SendAsync("GET", path)).Text)!;
        var spec = service["Spec"]!;
        var task = spec["TaskTemplate"]!;
        Set(task["ContainerSpec"]!, "Image", edit.Image);
        Set(spec["Mode"]!["Replicated"]!, "Replicas", edit.Replicas);
        Set(task["Resources"]!["Reservations"]!, "MemoryBytes", edit.Megabytes << 20);
        Set(spec["Labels"]!, PolicyLabel, edit.Policy);
        Set(task["Placement"]!, "Constraints", edit.Constraint is null ? null : new JsonArray(edit.Constraint));
        Set(spec["Labels"]!, edit.SettingKey, edit.SettingValue);
        var mounts = $$"""[{"Type": "volume", "Source": "shop_{{edit.Volume}}", "Target": "/data"}]""";
        Set(task["ContainerSpec"]!, "Mounts", edit.Volume is null ? null : JsonNode.Parse(mounts));
        var endpoint = $$"""{"Ports": [{"TargetPort": 80, "PublishedPort": {{edit.Port}} }]}""";
        Set(spec, "EndpointSpec", edit.Port is null ? null : JsonNode.Parse(endpoint));
        var query = $"version={service["Version"]!["Index"]}&rollback={(edit.RollsBack ? "previous" : "")}";
        return edit.Removes
            ? await SendAsync("DELETE", path)
            : await SendAsync("POST", $"{path}/update?{query}", $"{spec}");

        static void Set(JsonNode parent, string key, JsonNode? value)
        {
            if (value is not null)
            {
                parent[key] = value;
            }
        }
    }

    private async Task<Answer> BySdkAsync(Edit edit)
    {
        if (_servers.Count == 0)
        {
            var builder = WebApplication.CreateEmptyBuilder(new());
            builder.WebHost.UseKestrelCore()
                .ConfigureKestrel(k => k.ListenUnixSocket(Socket, socket => socket.Protocols = HttpProtocols.Http2));
            builder.Services.AddRouting().AddSingleton(Api(Planner).OfType<ControlService>().Single()).AddGrpc();
            var server = builder.Build();
            server.MapGrpcService<ControlService>();
            await StartAsync(server);
        }

        using var client = new SwarmClient(Socket);
        var service = (await client.FindServiceAsync(edit.Name, Stop))!;
        var options = new CallOptions(cancellationToken: Stop);
        if (edit.Removes)
        {
            var removed = await client.Control.RemoveServiceAsync(new() { ServiceId = service.Id }, options);
            return new Answer(true, string.Join('\n', removed.Warnings));
        }

        try
        {
            var updated = await client.Control.UpdateServiceAsync(SdkRequestOf(edit, service), options);
            return new Answer(true, string.Join('\n', updated.Warnings));
        }
        catch (RpcException e)
        {
            return new Answer(false, e.Status.Detail);
        }
    }

    private static SdkMessages.UpdateServiceRequest SdkRequestOf(Edit edit, SdkMessages.Service service)
    {
        var spec = service.Spec;
        if (edit.SettingValue is { } value)
        {
            spec.Annotations.Labels[edit.SettingKey] = value;
        }

        if (edit.Port is { } port)
        {
            spec.Endpoint = new() { Ports = { new SdkMessages.PortConfig { TargetPort = 80, PublishedPort = port } } };
        }

        if (edit.Volume is { } volume)
        {
            spec.Task.Container.Mounts[0].Source = $"shop_{volume}";
        }

        var reserved = spec.Task.Resources.Reservations;
        spec.Task.Container.Image = edit.Image ?? spec.Task.Container.Image;
        spec.Replicated.Replicas = edit.Replicas ?? spec.Replicated.Replicas;
        reserved.MemoryBytes = (edit.Megabytes << 20) ?? reserved.MemoryBytes;
        spec.Annotations.Labels[PolicyLabel] = edit.Policy ?? spec.Annotations.Labels[PolicyLabel];
        spec.Task.Placement.Constraints.AddRange(edit.Constraint is null ? [] : [edit.Constraint]);
        var request = new SdkMessages.UpdateServiceRequest { ServiceId = service.Id, Spec = spec };
        request.ServiceVersion = service.Meta.Version;
        if (edit.RollsBack)
        {
            request.Rollback = SdkMessages.UpdateServiceRequest.Types.Rollback.Previous;
            request.Intent = SdkMessages.ChangeIntent.Rollback;
        }

        return request;
    }

    private protected sealed record Answer(bool IsAccepted, string Text);
}
