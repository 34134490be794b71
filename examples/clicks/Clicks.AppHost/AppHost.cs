var builder = DistributedApplication.CreateBuilder(args);
builder.AddSwarmEnvironment("prod").WithDomain(builder.Configuration["Domain"] ?? "clicks.internal").WithDashboard();

var redis = builder.AddRedis("redis").WithDataVolume().WithArgs(SyncEveryWrite);
var orleans = builder.AddOrleans("orleans").WithClustering(redis).WithGrainStorage("Default", redis);
var silo = builder.AddDotnetProject("silo", "../Silo").WithReference(orleans).WaitFor(redis).WithReplicas(3);
builder.AddDotnetProject("web", "../Web")
    .WithHttpEndpoint(port: 5080)
    .WithExternalHttpEndpoints()
    .WithReference(orleans.AsClient())
    .WaitFor(silo)
    .WithReplicas(2);

builder.Build().Run();

// By default, Redis saves once a minute, and a power cut loses what grains have written since.
static void SyncEveryWrite(CommandLineArgsCallbackContext context)
{
    string[] flags = ["--appendonly", "yes", "--appendfsync", "always"];
    if (context.Args is ["-c", string command])
    {
        // Aspire starts Redis through a shell, which would ignore further arguments.
        context.Args[1] = $"{command} {string.Join(' ', flags)}";
        return;
    }

    foreach (var flag in flags)
    {
        context.Args.Add(flag);
    }
}
