using System.Text.RegularExpressions;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Tests.Unit.Control;
using Kind = SwarmOrleans.Contracts.ProblemObject.Types.Type;
using Severity = SwarmOrleans.Contracts.Problem.Types.Severity;

namespace SwarmOrleans.Tests.Unit.Web.Problems;

/// <summary>Pages show the managers' list of problems, and have no verdict of their own.</summary>
public sealed class ProblemPageTests : ConsoleWorld
{
    private const string Host = "shop.test";
    private const string RoutePage = $"/routes/{Host}?path=%2Fapi";
    private const string Green = "all-clear";

    [Fact]
    public async Task Overview_StartsWithAProblem_ThoughEveryTaskRuns()
    {
        var web = await DeployAsync();
        var (browser, _) = await LogInAsync();
        Assert.Contains(Green, await PageAsync(browser, "/"), StringComparison.Ordinal);

        Problems.Items = [RouteProblemOf(web, "answers <b>502</b>")];
        var page = await PageAsync(browser, "/");

        Assert.DoesNotContain(Green, page, StringComparison.Ordinal);
        Assert.Matches(
            $"(?s)>critical<.*href=\"{Regex.Escape(RoutePage)}\">route {Host}/api<.*1970-01-02"
            + ".*answers &lt;b&gt;502.*fix &lt;it&gt;"
            + $".*<h2>Services.*/services/{web.Id}\">web</a>\\s*<span class=\"badge critical\"",
            page);
    }

    [Fact]
    public async Task EachPage_ShowsItsOwnProblems()
    {
        var web = await DeployAsync();
        Problems.Items =
        [
            ProblemOf(Kind.Node, "n1", "of-node", stack: ""),
            ProblemOf(Kind.Service, web.Id, "of-service"),
            RouteProblemOf(web, "of-route"),
            ProblemOf(Kind.Volume, "data", "of-volume"),
            ProblemOf(Kind.Service, "other", "of-other", stack: "bank"),
        ];
        var (browser, _) = await LogInAsync();

        Assert.Equal("of-node of-service of-route of-volume of-other", await CausesAsync("/"));
        Assert.Equal("of-node", await CausesAsync("/nodes/n1"));
        Assert.Equal("of-service of-route", await CausesAsync($"/services/{web.Id}"));
        Assert.Equal("of-service of-route", await CausesAsync(RoutePage));
        Assert.Equal("of-service of-route of-volume", await CausesAsync("/stacks/shop"));
        Assert.Equal("of-route", await CausesAsync("/routes"));
        Assert.Equal("of-volume", await CausesAsync("/volumes"));

        async Task<string> CausesAsync(string path)
        {
            var page = await PageAsync(browser, path);
            var causes = Problems.Items.Select(problem => problem.Cause);
            return string.Join(' ', causes.Where(cause => page.Contains(cause, StringComparison.Ordinal)));
        }
    }

    [Theory]
    [InlineData("quorum-lost", "/volumes")]
    [InlineData("quorum-lost", "/routes")]
    [InlineData("proxy-down", "/routes")]
    public async Task ProblemOfTheSwarm_IsOnThePagesThatItAffects(string kind, string path)
    {
        Problems.Items = [new Problem(ProblemOf(Kind.Cluster, "", "of-swarm")) { Kind = kind }];

        Assert.Contains("of-swarm", await PageAsync((await LogInAsync()).Browser, path), StringComparison.Ordinal);
    }

    [Fact]
    public async Task ListThatCannotBeRead_IsSaidOnEveryPage_AndIsNotGreen()
    {
        var web = await DeployAsync();
        Problems.Error = "the manager is <stopping>";
        var (browser, _) = await LogInAsync();
        string[] paths = ["/", "/nodes/n1", $"/services/{web.Id}", RoutePage, "/stacks/shop", "/routes"];
        foreach (var path in paths)
        {
            var page = await PageAsync(browser, path);
            Assert.Matches("Health is unknown.*the manager is &lt;stopping&gt;", page);
            Assert.DoesNotContain(Green, page, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task OpenPage_ShowsANewProblem_WithoutAWrite()
    {
        var (_, cookies) = await LogInAsync();
        using var page = await FollowAsync(cookies, "/");
        await page.UntilAsync(Green);

        Problems.Items = [ProblemOf(Kind.Cluster, "", "no quorum")];

        await page.UntilAsync("no quorum");
        Assert.DoesNotContain(Green, page.Html, StringComparison.Ordinal);

        Problems.Error = "the list is away";

        await page.UntilAsync("the list is away");
    }

    [Fact]
    public async Task Storm_IsCounted_AndTheWorstComesFirst()
    {
        var advice = ProblemOf(Kind.Cluster, "", "take a backup");
        advice.Severity = Severity.Advice;
        Problems.Items = [advice, .. Enumerable.Range(0, 150).Select(n => ProblemOf(Kind.Node, $"n{n}", "down"))];
        Problems.Omitted = 1000;

        var page = await PageAsync((await LogInAsync()).Browser, "/");

        Assert.Matches("(?s)<h2>Problems.*>94 more<.*1051 more are not shown", page);
        Assert.DoesNotContain("take a backup", page, StringComparison.Ordinal);
    }

    [Fact]
    public async Task NodePage_ShowsConditions()
    {
        var condition = new NodeCondition
        {
            Type = NodeCondition.Types.Type.DiskPressure,
            Subject = "engine",
            Message = "<var> is 100% full",
            IsExhausted = true,
        };
        await World.CreateAsync(new Node { Id = "n1", Status = new NodeStatus { Conditions = { condition } } });

        var page = await PageAsync((await LogInAsync()).Browser, "/nodes/n1");

        Assert.Matches("(?s)Conditions.*disk pressure.*engine, exhausted.*&lt;var&gt; is 100% full", page);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task FinishedMigrationOrJob_IsCompleted_AndNotRed(bool isJob)
    {
        var service = await World.CreateServiceAsync("migrate", spec =>
        {
            if (isJob)
            {
                spec.ReplicatedJob = new ReplicatedJob { MaxConcurrent = 1, TotalCompletions = 1 };
            }
            else
            {
                spec.Task.Restart = new RestartPolicy { Condition = RestartPolicy.Types.RestartCondition.None };
            }
        });
        var desired = isJob ? TaskState.Complete : TaskState.Running;
        await World.CreateAsync(ControlWorld.TaskOf(service, "t1", TaskState.Complete, desired, "n1"));
        var (browser, _) = await LogInAsync();

        foreach (var path in new[] { "/", $"/services/{service.Id}" })
        {
            var page = (await PageAsync(browser, path)).Split("class=\"legend\"")[0];
            Assert.Contains(">completed", page, StringComparison.Ordinal);
            Assert.DoesNotMatch("failed|critical|troubles|0/1|0 of 1", page);
        }
    }

    private static Problem ProblemOf(Kind type, string id, string cause, string stack = "shop") => new()
    {
        Id = $"test/{id}",
        Severity = Severity.Critical,
        Object = new ProblemObject { Type = type, Id = id, Name = id, Stack = stack },
        Since = new Timestamp { Seconds = 86400 },
        Cause = cause,
        Remedy = "fix <it>",
    };

    private static Problem RouteProblemOf(Service service, string cause)
    {
        var problem = ProblemOf(Kind.Route, Host, cause);
        problem.Object.Name = service.Spec.Routes[0].Name;
        problem.Object.ServiceId = service.Id;
        return problem;
    }

    private async Task<Service> DeployAsync()
    {
        await World.CreateIngressAsync();
        var web = await World.CreateServiceAsync("web", spec =>
        {
            spec.Annotations.Labels["com.docker.stack.namespace"] = "shop";
            spec.Routes.Add(new ServiceRoute { Host = Host, Path = "/api", TargetPort = 80, PlainHttp = true });
        });
        await World.CreateAsync(
            new Node { Id = "n1", Status = new NodeStatus { State = NodeStatus.Types.State.Ready } },
            ControlWorld.TaskOf(web, "t1", TaskState.Running, nodeId: "n1"));
        return web;
    }
}
