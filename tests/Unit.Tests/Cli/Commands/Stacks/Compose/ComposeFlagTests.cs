using SwarmOrleans.Cli.Commands.Exec;
using SwarmOrleans.Cli.Commands.Images;
using SwarmOrleans.Cli.Commands.Stacks;
using SwarmOrleans.Cli.CommandTree;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Contracts;
using PullPolicy = SwarmOrleans.Contracts.ContainerSpec.Types.PullPolicy;

namespace SwarmOrleans.Tests.Unit.CommandLine;

public sealed class ComposeFlagTests : ComposeTest
{
    private static readonly string OldDigest = $"sha256:{new string('a', 64)}";
    private static readonly string NewDigest = $"sha256:{new string('b', 64)}";

    public ComposeFlagTests() => Services("db: {image: x, volumes: [/data]}, web: {image: x, depends_on: [db]}");

    [Fact]
    public async Task UnknownFlag_IsNeverTakenForAService()
    {
        string[] commands = ["up", "down", "stop", "start", "restart", "rm", "ps", "logs", "pull", "build", "config"];
        foreach (var command in commands.Concat(["exec", "run", "cp", "scale", "port"]))
        {
            await FailsAsync("unknown flag \"-X\"", [.. Compose, command, "-X", "web"]);
            await FailsAsync("unknown flag \"--nope\"", [.. Compose, command, "--nope", "web"]);
        }

        await FailsAsync("unknown flag \"-X\"", [.. Compose, "up", "-dX"]);
        await FailsAsync("unknown flag \"-X\"", [.. Compose, "stop", "web", "-X"]);
    }

    [Theory]
    [InlineData("up --scale web", "must be SERVICE=NUMBER")]
    [InlineData("up --scale nope=2", "must name a service that this command deploys")]
    [InlineData("up --no-wait --wait", "--no-wait cannot be combined")]
    [InlineData("up --build --no-build", "--build cannot be combined")]
    [InlineData("up --pull always --resolve-image never", "--pull cannot be combined")]
    [InlineData("up -d --exit-code-from web", "--detach cannot be combined")]
    [InlineData("up --wait --abort-on-container-exit", "--wait cannot be combined")]
    [InlineData("up --exit-code-from web db", "must name a service that this command deploys")]
    [InlineData("up --exit-code-from web --scale web=0", "there is no container to wait for")]
    [InlineData("up --reseed data", "must be a directory that is in a volume")]
    [InlineData("scale web", "is not of the form key=value")]
    [InlineData("scale web=2 db=-1", "is not a non-negative integer")]
    [InlineData("scale web=2 nope=1", "no such service: nope")]
    [InlineData("port web http", "must be a number from 1 to 65535")]
    [InlineData("port --protocol icmp web 80", "must be tcp, udp or sctp")]
    [InlineData("port web 80", "service web is not running")]
    [InlineData("run -v data:relative web", "with an absolute target")]
    [InlineData("run -v data:/d:r0 web", "has an unknown mode")]
    [InlineData("run -v ./no-such-output:/out web", "must exist to be shipped")]
    [InlineData("run --deployed -v /d web", "do not apply to a run of the deployed service")]
    [InlineData("run --env-from-file no-such.env web", "no-such.env is missing")]
    [InlineData("stop -t 5s", "must be a number of seconds")]
    [InlineData("stop nope", "project shop has no service nope")]
    [InlineData("start", "project shop is not deployed")]
    [InlineData("run --deployed --build web", "do not apply to a run of the deployed service")]
    public async Task BadInput_IsRefused_BeforeAnyChange(string line, string message)
    {
        Says(message, await RunAsync("", SwarmctlCommand.Failure, [.. Compose, .. line.Split(' ')]));

        Assert.Null(Stored("web"));
    }

    [Fact]
    public async Task NoDeps_DeploysOnlyTheNamedService_AtItsScale()
    {
        await DoAsync([.. Up, "--no-deps", "--scale", "web=3", "web"]);

        Assert.Null(Stored("db"));
        Assert.Null(Stored("web").DependencyWait);
        Assert.Equal(3ul, Stored("web").Spec.Replicated.Replicas);
    }

    [Fact]
    public async Task AnonymousVolumes_AreRenewedForTheNamedServices_AndDisposableTasksHaveNone()
    {
        await DoAsync(Up);
        var first = TaskOf("db").Container.Mounts[0].Source;

        await DoAsync([.. Up, "-V", "web"]);
        Assert.Equal(first, TaskOf("db").Container.Mounts[0].Source);
        await DoAsync([.. Up, "-V", "-t", "3"]);
        Assert.NotEqual(first, TaskOf("db").Container.Mounts[0].Source);
        Assert.Equal(3, Stored("db").StopTimeout.Seconds);

        await DoAsync([.. Up, "--disposable-tasks"]);
        Assert.Null(TaskOf("db").Project);
        Assert.Equal("", TaskOf("db").Container.Mounts[0].Source);
    }

    [Fact]
    public async Task RegistryThatDoesNotAnswer_FailsAPull()
    {
        await FailsAsync("shop_db: cannot pull x:latest: image resolution is unavailable", [.. Compose, "pull"]);
        await DoAsync([.. Compose, "pull", "--ignore-pull-failures"]);

        Says("cannot pull x", await RunAsync("", 255, [.. Compose, "up", "--no-wait", "--pull", "always"]));
        Assert.Null(Stored("db"));
    }

    [Fact]
    public async Task PullNever_AppliesToNewImages_AndReplacesNoTask()
    {
        await DoAsync([.. Up, "db"]);

        await DoAsync([.. Compose, "up", "--no-wait", "--no-push-local", "--pull", "never"]);

        Assert.Equal(PullPolicy.Default, TaskOf("db").Container.PullPolicy);
        Assert.Equal(PullPolicy.Never, TaskOf("web").Container.PullPolicy);
    }

    [Theory]
    [InlineData(PullPolicy.Default, false, "x:1 is up to date")]
    [InlineData(PullPolicy.Default, true, "at the next \"up\"")]
    [InlineData(PullPolicy.Missing, true, "at the next \"up\"")]
    public void Pull_NamesTheCommandThatUpdatesAnImage(PullPolicy policy, bool hasMoved, string text)
    {
        var wanted = new ContainerSpec { Image = "x:1", PullPolicy = policy };
        var newest = hasMoved ? NewDigest : OldDigest;

        Says(text, ComposePullCommand.Describe(wanted, $"x:1@{newest}", $"x:1@{OldDigest}"));
    }

    [Theory]
    [InlineData("redis:7", "redis", true)]
    [InlineData("docker.io/library/redis:7", "redis", true)]
    [InlineData("mine:7", "redis", false)]
    [InlineData("registry.example/redis", "redis", false)]
    public void LocalImage_WasPulled_OnlyWithADigestInItsOwnRepository(string image, string repository, bool wasPulled)
    {
        var local = new LocalImage("id", [$"{repository}@{OldDigest}"]);

        Assert.Equal(wasPulled, local.HasDigestIn(ImageReference.TryParse(image)!));
    }

    [Theory]
    [InlineData("shop", "handmade", "shop/local/handmade:latest")]
    [InlineData("my_shop", "registry.example/team/app:2", "my_shop/local/team/app:2")]
    [InlineData("shop_", "app", "shop/local/app:latest")]
    public void LocalImage_IsStoredUnderTheProjectsName(string project, string image, string name) =>
        Assert.Equal(SwarmImage.Prefix + name, LocalOnlyImages.TargetOf(project, image).ToString());

    [Fact]
    public async Task Copy_UploadsToEveryReplica_AndDownloadsFromOne()
    {
        await DoAsync(Up);
        var web = new ServiceState(
            new() { Service = Stored("web") }, [new() { Id = "b", Slot = 2 }, new() { Id = "a", Slot = 1 }]);

        Assert.Equal(["a", "b"], CopyCommand.ReplicasOf(web, slot: null, CopyPath.Parse("file")));
        Assert.Equal(["shop_web.2"], CopyCommand.ReplicasOf(web, slot: 2, CopyPath.Parse("file")));
        Assert.Equal(["shop_web"], CopyCommand.ReplicasOf(web, slot: null, CopyPath.Parse("web:/file")));
        Assert.Throws<CommandException>(() => CopyCommand.ReplicasOf(web, slot: null, CopyPath.Parse("-")));
    }

    [Fact]
    public async Task Version_NeedsNoProject() =>
        Assert.Equal(BuildVersion.Text, await DoAsync("compose", "version", "--short"));
}
