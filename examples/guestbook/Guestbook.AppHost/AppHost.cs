using Microsoft.Extensions.Hosting;

var builder = DistributedApplication.CreateBuilder(args);
var domain = builder.Configuration["Domain"] ?? "guestbook.internal";

var swarm = builder.AddSwarmEnvironment("prod");
if (builder.Environment.IsStaging())
{
    swarm.WithStackName("guestbook-staging").WithDomain($"staging.{domain}");
}
else
{
    swarm.WithDomain(domain).WithDashboard();
}

var db = builder.AddPostgres("postgres").WithImageTag("15-alpine").WithDataVolume().AddDatabase("guestbook");
var migration = builder.AddDotnetProject("migration", "../Migration").WithReference(db).WaitFor(db);
var api = builder.AddDotnetProject("api", "../Api")
    .WithHttpEndpoint()
    .WithHttpHealthCheck("/health")
    .WithReplicas(2)
    .WithReference(db)
    .WaitForCompletion(migration);
builder.AddDotnetProject("web", "../Web")
    .WithHttpEndpoint()
    .WithExternalHttpEndpoints()
    .WithReference(api)
    .WaitFor(api);

builder.Build().Run();
