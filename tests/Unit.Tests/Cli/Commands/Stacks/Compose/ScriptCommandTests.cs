using SwarmOrleans.Contracts;
using SwarmOrleans.Store;

namespace SwarmOrleans.Tests.Unit.CommandLine;

/// <summary><c>compose scale</c>, and an <c>up</c> that ends with a container.</summary>
public sealed class ScriptCommandTests : RunningProjectTest
{
    private const string Tests = "db: {image: x}, migrate: {image: x}, test: {image: x, depends_on: "
        + "{db: {condition: service_started}, migrate: {condition: service_completed_successfully}}}";

    [Fact]
    public async Task Scale_ChangesOnlyTheReplicas_AndMakesNoRelease()
    {
        Services("db: {image: x}, web: {image: 'x:1', depends_on: [db]}");
        await DoAsync([.. Up, "--scale", "web=3", "--scale", "db=2"]);
        Services("db: {image: x}, cache: {image: x}, web: {image: 'x:2', depends_on: [db, cache]}");

        Assert.Empty(await ComposeAsync("--compatibility scale --no-deps web=1"));

        Assert.Equal((1ul, "x:1"), (Stored("web").Spec.Replicated.Replicas, TaskOf("web").Container.Image));
        Assert.Equal(2ul, Stored("db").Spec.Replicated.Replicas);
        await ComposeAsync("scale web=1");
        Assert.Equal(1ul, Stored("db").Spec.Replicated.Replicas);
        Assert.Null(Stored("cache"));
        Assert.Single(World.Store.Current.ReleasesOf("shop"));
    }

    [Fact]
    public async Task Scale_StartsWhatIsStopped_AndRefusesASecondContainerOfOneName()
    {
        Services("db: {image: x, container_name: box}, web: {image: x, depends_on: [db]}");
        await UpAsync();
        await ComposeAsync("stop");
        Events.Clear();

        Says("container_name has at most one replica", await ComposeFailsAsync("scale web=1 db=2"));
        await ComposeAsync("scale web=1");

        Assert.Equal(["Start db", "Start web"], Events);
    }

    [Fact]
    public async Task Scale_DoesNotRetryAFailedMigration()
    {
        Services(Tests);
        await DoAsync(Up);
        BeforeCall = _ => Task.CompletedTask;
        var wait = new DependencyWait { Service = "shop_migrate", Failed = true };
        await CommitAsync(new StoreTransaction().Update(new Service(Stored("test")) { DependencyWait = wait }));

        Says("its update is held", await ComposeFailsAsync("scale test=2"));

        Assert.Equal(1ul, Stored("test").Spec.Replicated.Replicas);
    }

    [Fact]
    public async Task AttachedUp_RunsAMigrationThatHasSucceededAgain()
    {
        Services(Tests);
        Exits["migrate"] = 0;
        await UpAsync();

        var plan = await RunAsync("", 2, [.. Up.Except(["--no-wait"]), "--dry-run", "--exit-code-from", "test"]);

        Says("service shop_migrate", plan);
    }

    [Theory]
    [InlineData("--abort-on-container-exit", 3, true)]
    [InlineData("--exit-code-from test", 3, true)]
    [InlineData("--exit-code-from db", 143, true)]
    [InlineData("--exit-code-from test test", 3, false)]
    public async Task AttachedUp_OutlastsAMigration_AndReturnsTheAwaitedStatus(string flags, int status, bool stopsAll)
    {
        Services(Tests);
        Exits["migrate"] = 0;
        Exits["test"] = 3;

        var output = await RunAsync("", status, [.. Up.Except(["--no-wait"]), .. flags.Split(' ')]);

        Says("test-1 exited with code 3", output);
        Assert.Equal(stopsAll, Events.Contains("Stop db"));
    }
}
