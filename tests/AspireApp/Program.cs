// The app host that AspireDeployTests deploys. MIGRATION is the migration's command.
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;

var builder = DistributedApplication.CreateBuilder(args);
builder.AddSwarmEnvironment("prod").WithStackName("notes");

var password = builder.AddParameter("password", new GenerateParameterDefault { Special = false }, secret: true);
var migration = builder.AddContainer("migration", "tiny").WithArgs(builder.Configuration["MIGRATION"] ?? "true");
builder.AddContainer("web", "tiny")
    .WithEnvironment("PASSWORD", password)
    .WithHttpEndpoint(port: 8095, targetPort: 80)
    .WithHttpHealthCheck("/health")
    .WithExternalHttpEndpoints()
    .WaitForCompletion(migration);
builder.AddContainer("reset", "tiny").WithArgs("echo", "has run").WithExplicitStart();

await builder.Build().RunAsync();
