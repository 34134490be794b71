using System.Text.Json.Nodes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Hosting.Deploying;

namespace SwarmOrleans.Tests.AppHost;

public sealed class SiloTests : ModelTest
{
    [Fact]
    public async Task SharedClustering_UpdatesStartFirst_AndWaitsForTheJoin()
    {
        var redis = Builder.AddRedis("redis").WithDataVolume();
        var orleans = Builder.AddOrleans("orleans").WithClustering(redis).WithGrainStorage(redis);
        var silo = AddProject("silo").WithReference(orleans).WaitFor(redis).WithReplicas(3);
        AddProject("both").WithHttpEndpoint().WithHttpHealthCheck("/health").WithReference(orleans);
        AddProject("client").WithReference(orleans.AsClient()).WaitFor(silo);
        AddProject("mounted").WithReference(orleans)
            .WithEnvironment("ORLEANS__ENDPOINTS__ADVERTISEDIPADDRESS", "192.0.2.1")
            .PublishAsSwarmService((_, service) => service["volumes"] = new JsonArray("/srv:/data"));

        var (project, file) = await PublishAsync();

        var services = file["services"]!;
        var update = services["silo"]!["deploy"]!["update_config"]!;
        Assert.Equal("start-first rollback 1", $"{update["order"]} {update["failure_action"]} {update["parallelism"]}");
        Assert.Equal("30s", $"{update["delay"]}{services["both"]!["deploy"]!["update_config"]!["delay"]}");
        Assert.Equal("8081", $"{services["silo"]!["environment"]!["Orleans__Endpoints__GatewayPort"]}");
        Assert.Equal("accepts=8081 migrates optional", Label(file, "silo", "ready"));
        Assert.Equal("8080/health accepts=8082 migrates", Label(file, "both", "ready"));
        Assert.Equal("Orleans__Endpoints__AdvertisedIPAddress", Label(file, "silo", "address-env"));
        Assert.Equal("", Label(file, "mounted", "address-env") + Label(file, "client", "address-env"));
        Assert.Null(services["mounted"]!["deploy"]!["update_config"]);
        Assert.Equal("service_healthy", $"{services["client"]!["depends_on"]!["silo"]!["condition"]}");
        Assert.Equal("service_healthy", $"{services["silo"]!["depends_on"]!["redis"]!["condition"]}");
        Assert.Equal("accepts=6379 migrates optional", Label(file, "redis", "ready"));
        Assert.Empty(project.Warnings);
    }

    [Fact]
    public async Task SeparateStorage_IsRequiredAtTheStart_AndASiloWithoutRoomStopsFirst()
    {
        var store = Builder.AddRedis("store").WithDataVolume();
        var orleans = Builder.AddOrleans("orleans").WithClustering(Builder.AddRedis("members")).WithGrainStorage(store);
        AddProject("silo").WithReference(orleans).PublishAsSwarmService((_, service) =>
            service["deploy"]!["placement"] = new JsonObject { ["max_replicas_per_node"] = 1 });

        var (_, file) = await PublishAsync();

        var silo = file["services"]!["silo"]!;
        Assert.Equal("stop-first", $"{silo["deploy"]!["update_config"]!["order"]}");
        Assert.Equal(
            "Aspire__StackExchange__Redis__store__ConfigurationOptions__AbortOnConnectFail",
            silo["environment"]!.AsObject().Single(variable => variable.Key.Contains("Abort")).Key);
    }

    [Fact]
    public async Task DevelopmentClustering_AndMemory_AreWarnedOf()
    {
        var orleans = Builder.AddOrleans("orleans").WithDevelopmentClustering();
        AddProject("one").WithReference(orleans);
        AddProject("two").WithReference(orleans.WithMemoryGrainStorage("carts").WithMemoryReminders()).WithReplicas(2);

        var (project, file) = await PublishAsync();

        Assert.Collection(
            project.Warnings,
            warning => Assert.StartsWith("one: with development clustering", warning),
            warning => Assert.Matches("^two: .*replicas do not form one cluster", warning),
            warning => Assert.StartsWith("two: memory reminders", warning),
            warning => Assert.StartsWith("two: memory storage carts loses", warning));
        Assert.Null(file["services"]!["one"]!["deploy"]!["update_config"]);
    }

    [Theory]
    [InlineData("silo.ConfigureEndpoints(11111, 30000);", true)]
    [InlineData("// silo.ConfigureEndpoints(11111, 30000);", false)]
    [InlineData("bus.ConfigureEndpoints(context);", false)]
    public async Task OwnEndpoints_AndStorageWithoutAVolume_AreWarnedOf(string code, bool overrides)
    {
        await File.WriteAllTextAsync(Path.Combine(Output.FullName, "Program.cs"), code, Stop);
        var redis = Builder.AddRedis("redis");
        AddProject("silo").WithReference(Builder.AddOrleans("orleans").WithClustering(redis).WithGrainStorage(redis));

        var (project, _) = await PublishAsync();

        Assert.Matches("^silo: storage redis loses.*WithDataVolume", project.Warnings[0]);
        Assert.Equal(overrides, project.Warnings[^1].Contains("Program.cs calls ConfigureEndpoints"));
    }

    [Fact]
    public async Task StartupTask_WithoutAWebServer_IsWatchedUntilOrleansWouldExit()
    {
        await File.WriteAllTextAsync(Path.Combine(Output.FullName, "Program.cs"), "silo.AddStartupTask<Warm>();", Stop);
        AddProject("silo").WithReference(Builder.AddOrleans("orleans").WithClustering(Builder.AddRedis("redis")));

        var (project, _) = await PublishAsync();

        Assert.Equal("3m", $"{project.Services["silo"]!["deploy"]!["update_config"]!["delay"]}");
        Assert.Contains("three minutes", Assert.Single(project.Warnings));
    }

    [Fact]
    public async Task OnlyProjects_GetTimeToStop()
    {
        Swarm.WithDomain("a.test").WithDashboard();
        AddProject("web");
        AddProject("slow").WithEnvironment("DOTNET_SHUTDOWNTIMEOUTSECONDS", "90");
        AddProject("own").PublishAsSwarmService((_, service) => service["stop_grace_period"] = "3s");
        Builder.AddContainer("other", "other");

        var (project, _) = await PublishAsync();

        Assert.Equal(["", "35s", "95s", "3s", ""], project.Services.Select(s => $"{s.Value!["stop_grace_period"]}"));
    }
}
