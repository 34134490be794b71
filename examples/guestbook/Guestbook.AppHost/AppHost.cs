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
var migration = builder.AddProject<Projects.Migration>("migration").WithReference(db).WaitFor(db);
var api = builder.AddProject<Projects.Api>("api")
    .WithHttpEndpoint()
    .WithHttpHealthCheck("/health")
    .WithReplicas(2)
    .WithReference(db)
    .WaitForCompletion(migration);
builder.AddProject<Projects.Web>("web").WithHttpEndpoint().WithExternalHttpEndpoints().WithReference(api).WaitFor(api);

builder.Build().Run();
