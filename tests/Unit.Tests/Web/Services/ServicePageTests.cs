using SwarmOrleans.Contracts;
using SwarmOrleans.Store;
using SwarmOrleans.Tests.Unit.Control;
using SwarmOrleans.Web.Services;

namespace SwarmOrleans.Tests.Unit.Web.Services;

public sealed class ServicePageTests : ConsoleWorld
{
    [Theory]
    [InlineData("", "summary events")]
    [InlineData("tab=unknown", "summary events")]
    [InlineData("tab=logs", "log")]
    [InlineData("tab=charts&range=1h", "charts")]
    [InlineData("tab=events", "events")]
    [InlineData("tab=settings", "settings")]
    [InlineData("range=1h", "summary log charts events")]
    public async Task EachTab_HasItsOwnSections(string query, string expected)
    {
        var web = await World.CreateServiceAsync();
        var page = await PageAsync((await LogInAsync()).Browser, $"/services/{web.Id}?{query}");

        string[] sections = ["summary", "log", "charts", "events", "settings"];
        var shown = sections.Where(id => page.Contains($"<section id=\"{id}\"", StringComparison.Ordinal));
        Assert.Equal(expected, string.Join(' ', shown));
    }

    [Fact]
    public async Task Page_ShowsMounts_AndTheNamesOfVariables_ButNoValue()
    {
        var secret = await World.CreateSecretAsync("key");
        var service = await World.CreateServiceAsync("db", spec =>
        {
            var container = spec.Task.Container;
            container.Env.Add(["PASSWORD=hunter2=x", "DEBUG=<hunter2>"]);
            container.Healthcheck = new HealthConfig { Test = { "CMD", "ping", "-phunter2" } };
            container.Mounts.Add(new Mount { Type = Mount.Types.Type.Volume, Source = "data", Target = "/var/<db>" });
            container.Mounts.Add(new Mount { Source = "/etc/ssl", Target = "/certs", Readonly = true });
            var file = new FileTarget { Name = "key", Uid = "0", Gid = "0" };
            container.Secrets.Add(new SecretReference { SecretId = secret.Id, SecretName = "key", File = file });
        });

        var page = await PageAsync((await LogInAsync()).Browser, $"/services/{service.Id}?tab=settings");

        Assert.Matches("(?s)>/certs<.*bind, read-only.*>/etc/ssl<.*>/run/secrets/key<.*/var/&lt;db&gt;.*>data<", page);
        Assert.Matches("(?s)>DEBUG<.*>PASSWORD<", page);
        Assert.DoesNotContain("hunter2", page, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("web", false)]
    [InlineData("other", true)]
    public async Task Label_ShowsItsValue_UnlessThatMayBeAVariables(string userOfVariables, bool isShown)
    {
        var web = await World.CreateServiceAsync("web", spec =>
        {
            spec.Annotations.Labels["com.docker.stack.namespace"] = "shop";
            spec.Annotations.Labels["widget.<key>"] = "hunter2";
        });
        var origin = new VariableOrigin { Service = userOfVariables, Source = VariableOrigin.Types.Source.Stored };
        await World.CreateAsync(new Release { Id = "r1", Stack = "shop", Number = 1, VariableOrigins = { origin } });

        var page = await PageAsync((await LogInAsync()).Browser, $"/services/{web.Id}?tab=settings");

        Assert.Contains(">widget.&lt;key&gt;<", page, StringComparison.Ordinal);
        Assert.Equal(isShown, page.Contains("hunter2", StringComparison.Ordinal));
    }

    [Fact]
    public async Task TimeOfTheNextRun_IsToldOnce()
    {
        var job = (await World.CreateServiceAsync("nightly")).Clone();
        job.ScheduleStatus = new ScheduleStatus { NextDue = new() { Seconds = 86400 } };
        await World.CommitAsync(new StoreTransaction().Update(job));

        var page = await PageAsync((await LogInAsync()).Browser, $"/services/{job.Id}");

        Assert.Contains("the next run is due at 1970-01-02", page, StringComparison.Ordinal);
        Assert.DoesNotContain("(next run at", page, StringComparison.Ordinal);
    }

    [Fact]
    public void ShippedFiles_AreOneMount_AtTheirPath()
    {
        var mounted = new ShippedArchive(IsSeed: false, "/etc/shop");
        string[] targets =
            [mounted.TargetOf(0), mounted.TargetOf(1), new ShippedArchive(IsSeed: true, "data").TargetOf(0)];
        var secrets = targets.Select(target => new SecretReference { File = new FileTarget { Name = target } });

        var mount = Assert.Single(ContainerSettings.Mounts(new ContainerSpec { Secrets = { secrets } }));

        Assert.Equal(("/etc/shop", "shipped files"), (mount.Target, mount.Type));
    }

    [Fact]
    public async Task Pages_ShowRestarts_AndTheOutputOfAFailedHealthCheck()
    {
        var service = await World.CreateServiceAsync("web", spec => spec.Replicated.Replicas = 2);
        var inPlace = ControlWorld.TaskOf(service, "t1", TaskState.Running, nodeId: "n1");
        inPlace.Status.HealthOutput = "curl: <h1>503</h1>";
        inPlace.Status.Container = new ContainerStatus
        {
            Lifecycle = new ContainerLifecycle { Phase = ContainerLifecycle.Types.Phase.Unhealthy, Restarts = 7 },
        };
        await World.CreateAsync(
            inPlace,
            ControlWorld.TaskOf(service, "t2", TaskState.Failed, TaskState.Shutdown, "n1", slot: 2),
            ControlWorld.TaskOf(service, "t3", TaskState.Failed, TaskState.Shutdown, "n2", slot: 2),
            ControlWorld.TaskOf(service, "t4", TaskState.Shutdown, TaskState.Shutdown, "n2", slot: 2),
            ControlWorld.TaskOf(service, "t5", TaskState.Running, nodeId: "n1", slot: 2));
        var (browser, _) = await LogInAsync();

        var page = System.Net.WebUtility.HtmlDecode(await PageAsync(browser, $"/services/{service.Id}"));
        Assert.Matches(
            @"(?s)Failed health checks.*503.*""t-t1"".*Restarts[^>]*>7<.*""t-t5"".*Restarts[^>]*>2\+<", page);
        var task = await PageAsync(browser, "/tasks/t1");
        Assert.Matches("(?s)Restarts</dt><dd>7<.*curl: &lt;h1&gt;503", task);
    }

    [Fact]
    public async Task Digest_IsShortened_AndWholeInItsTooltip()
    {
        var image = $"nginx:1@sha256:{new string('a', 64)}";
        var web = await World.CreateServiceAsync("web", spec => spec.Task.Container.Image = image);

        var page = await PageAsync((await LogInAsync()).Browser, $"/services/{web.Id}");

        Assert.Matches($"title=\"{image}\">nginx:1(<[^>]*>)+@sha256:a{{12}}<", page);
    }
}
