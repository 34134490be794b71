using Google.Protobuf;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Lifecycle;
using SwarmOrleans.Silo.Grains;
using SwarmOrleans.Silo.Lifecycle;
using SwarmOrleans.Store;
using SwarmOrleans.Tests.Unit.Control;

namespace SwarmOrleans.Tests.Unit.CommandLine;

public sealed class LiveTaskTests : CommandLineTest
{
    private readonly FakeGrain _grain = new();
    private bool _hasSilo = true;

    private LiveTaskReader Reader => new(World.Store, _ => _hasSilo ? _grain : null, World.Time);

    [Theory]
    [InlineData(CallerRole.Operator, true, "", true)]
    [InlineData(CallerRole.Operator, false, "", false)]
    [InlineData(CallerRole.ReadOnly, true, "", false)]
    [InlineData(CallerRole.Deployer, false, "shop", false)]
    [InlineData(CallerRole.Deployer, true, "other", false)]
    public async Task Processes_NeedThePermissionOfExec(CallerRole role, bool allowsExec, string stack, bool isShown)
    {
        await DeployAsync();
        var user = new Caller("ana", role) { AllowsExec = allowsExec, Stacks = [stack] };

        var live = await Reader.ReadAsync("t1", user, requiresProcesses: false, ControlWorld.Stop);
        var refusal = await Record.ExceptionAsync(() => Reader.ReadAsync("t1", user, true, ControlWorld.Stop));

        Assert.Equal(isShown, live.ToString().Contains("hunter2", StringComparison.Ordinal));
        Assert.Equal(isShown, refusal is null);
        Assert.Equal(refusal?.Message ?? "", live.Inspection.ProcessesError);
        Assert.Single(live.Inspection.HealthChecks);
    }

    [Fact]
    public async Task Top_ListsProcesses_AsText()
    {
        await DeployAsync();

        var output = await DoAsync("compose", "-p", "shop", "top");

        Assert.Matches(@"shop_web\.1 +one +root +42 .*serve --password hunter2", output);
        Assert.DoesNotContain('\e', output);
        await FailsAsync("has no service db", "compose", "-p", "shop", "top", "db");
    }

    [Theory]
    [InlineData("is DOWN")]
    [InlineData("stock Docker engine")]
    [InlineData("starting or unreachable")]
    public async Task Top_WithOnlyTheStoresView_FailsWithTheCause(string cause)
    {
        await DeployAsync();
        switch (cause.Split(' ')[0])
        {
            case "is":
                await ChangeNodeAsync(node => node.Status.State = NodeStatus.Types.State.Down);
                break;
            case "stock":
                await ChangeNodeAsync(node => node.Description.IsEngine = true);
                break;
            default:
                _hasSilo = false;
                break;
        }

        await RunAsync("", exitCode: 255, ["compose", "-p", "shop", "top"]);

        Assert.Matches($"shop_web.1 on one is not listed .*{cause}", LastError);
        Assert.DoesNotContain("hunter2", LastOutput);
    }

    [Theory]
    [InlineData(true, false, "healthy", true)]
    [InlineData(true, false, "unhealthy", false)]
    [InlineData(true, true, "", false)]
    [InlineData(false, false, "", false)]
    public async Task Agent_OverrulesTheStoresReadiness(bool isRunning, bool isPaused, string health, bool isReady)
    {
        await DeployAsync();
        var view = World.Store.Current;
        var inspection = new TaskInspection { IsRunning = isRunning, IsPaused = isPaused, Health = health };

        var live = LiveViews.Join(view, view.Find<SwarmTask>("t1")!, new LiveTask { Inspection = inspection });

        Assert.Equal(isReady, live.IsReady);
    }

    private async Task ChangeNodeAsync(Action<Node> change)
    {
        var node = World.Store.Current.Find<Node>("n1")!.Clone();
        change(node);
        await World.Store.CommitAsync(new StoreTransaction().Update(node), ControlWorld.Stop);
    }

    private static Node NodeOf(string id, string name) => new()
    {
        Id = id,
        Spec = new NodeSpec(),
        Status = new NodeStatus { State = NodeStatus.Types.State.Ready },
        Description = new NodeDescription { Hostname = name },
    };

    private async Task DeployAsync()
    {
        var node = NodeOf("n1", "one");
        var service = await World.CreateServiceAsync(
            "shop_web", spec => spec.Annotations.Labels["com.docker.stack.namespace"] = "shop");
        await World.CreateAsync(node, ControlWorld.TaskOf(service, "t1", TaskState.Running, nodeId: "n1"));
        OtherServices.Add(new LiveTaskService(Reader));
    }

    private sealed class FakeGrain : ILiveTaskGrain
    {
        public Task<byte[]?> GetLiveAsync()
        {
            var process = new TaskProcess { User = "root", Pid = "42", Command = "serve --password hunter2 \e[2J" };
            var inspection = new TaskInspection
            {
                IsRunning = true,
                Processes = { process },
                HealthChecks = { new HealthCheckRun() },
            };
            return Task.FromResult<byte[]?>(new LiveTask { Inspection = inspection }.ToByteArray());
        }
    }
}
