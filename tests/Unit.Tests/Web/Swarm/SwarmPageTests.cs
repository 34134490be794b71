using SwarmOrleans.Contracts;
using SwarmOrleans.Tests.Unit.Control;

namespace SwarmOrleans.Tests.Unit.Web.Swarm;

/// <summary>The first page.</summary>
public sealed class SwarmPageTests : ConsoleWorld
{
    [Fact]
    public async Task Projects_ComeFirst_AndAdviceLast()
    {
        await World.CreateServiceAsync("shop_web", s => s.Annotations.Labels["com.docker.stack.namespace"] = "shop");
        await World.CreateAsync(NodeOf("n1", "alpha"));
        Problems.Items =
        [
            new() { Id = "a", Object = new(), Severity = Problem.Types.Severity.Advice, Cause = "a-hint" },
            new() { Id = "b", Object = new(), Severity = Problem.Types.Severity.Critical, Cause = "a-fault" },
        ];
        var (browser, _) = await LogInAsync();

        Assert.Matches("(?s)>1 problem<.*<h2>Projects.*a-fault.*<h2>Nodes.*a-hint", await PageAsync(browser, "/"));
        Assert.Matches("(?s)>shop<.*1 service not ready", await PageAsync(browser, "/projects"));
        Assert.Matches("(?s)>alpha<.*>ready<", await PageAsync(browser, "/nodes"));

        Problems.Items = [new Problem(Problems.Items[1]) { Kind = "quorum-lost" }];
        Assert.Matches("(?s)state is unknown.*>shop<.*>unknown<", await PageAsync(browser, "/projects"));
    }

    [Fact]
    public async Task Page_ShowsNodes_Services_AndTheirTasks()
    {
        var web = await World.CreateServiceAsync("web", s => s.Replicated.Replicas = 2);
        await World.CreateAsync(
            NodeOf("n1", "alpha"),
            ControlWorld.TaskOf(web, "t1", TaskState.Running, nodeId: "n1"),
            ControlWorld.TaskOf(web, "t2", TaskState.Pending, slot: 2));
        var (browser, _) = await LogInAsync();
        var page = await PageAsync(browser, "/");

        Assert.Contains("1 node, 1 service, 1 running, 1 waiting", page, StringComparison.Ordinal);
        Assert.Contains(">1/2<", page, StringComparison.Ordinal);
        Assert.Contains(">alpha</a>", page, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Services_AreGroupedByStack_AndNodesAreInNumericOrder()
    {
        await World.CreateServiceAsync("alone");
        await World.CreateServiceAsync("shop_web", s => s.Annotations.Labels["com.docker.stack.namespace"] = "shop");
        await World.CreateAsync(NodeOf("n1", "node-10"), NodeOf("n2", "node-2"));

        var overview = await PageAsync((await LogInAsync()).Browser, "/");
        Assert.Matches("(?s)>shop<.*>shop_web<.*>No project<.*>alone<.*>node-2<.*>node-10<", overview);
    }

    [Fact]
    public async Task TextOfUsers_StaysText()
    {
        const string Markup = "<img src=x onerror=alert(1)>";
        await World.CreateAsync(NodeOf("n1", Markup));
        await World.CreateServiceAsync("web", s => s.Task.Container.Image = "nginx");
        var (browser, _) = await LogInAsync();

        Assert.DoesNotContain("<img src=x", await PageAsync(browser, "/"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task OpenPage_ShowsAChange_WithoutAReload()
    {
        var (_, cookies) = await LogInAsync();
        using var page = await FollowAsync(cookies, "/");
        await page.UntilAsync("No services yet");
        await World.CreateServiceAsync("web");
        await page.UntilAsync(">web</a>");
    }

    private static Node NodeOf(string id, string name) => new()
    {
        Id = id,
        Spec = new NodeSpec(),
        Status = new NodeStatus { State = NodeStatus.Types.State.Ready },
        Description = new NodeDescription { Hostname = name },
    };
}
