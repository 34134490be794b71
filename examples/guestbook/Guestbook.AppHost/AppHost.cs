var builder = DistributedApplication.CreateBuilder(args);

builder.AddSwarmEnvironment("prod").WithDomain(builder.Configuration["Domain"] ?? "guestbook.internal");

var db = builder.AddPostgres("postgres").WithImageTag("15-alpine").WithDataVolume().AddDatabase("guestbook");

var migration = builder.AddProject<Projects.Migration>("migration").WithReference(db).WaitFor(db);

var api = builder.AddProject<Projects.Api>("api").WithHttpEndpoint().WithReplicas(2).WithReference(db).WaitForCompletion(migration);

builder.AddProject<Projects.Web>("web").WithHttpEndpoint().WithExternalHttpEndpoints().WithReference(api).WaitFor(api);

builder.Build().Run();
