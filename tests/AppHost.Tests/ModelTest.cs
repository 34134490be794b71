using System.Text.Json.Nodes;
using Aspire.Hosting.Dotnet;
using CliWrap;
using CliWrap.Buffered;
using Microsoft.Extensions.DependencyInjection;
using SwarmOrleans.Hosting;
using SwarmOrleans.Hosting.Deploying;

namespace SwarmOrleans.Tests.AppHost;

/// <summary>Publishes an application's model, and lets swarmctl read the file back.</summary>
public abstract class ModelTest : IDisposable
{
    protected ModelTest() => Swarm = Builder.AddSwarmEnvironment("prod").WithStackName("shop");

    protected static CancellationToken Stop => TestContext.Current.CancellationToken;

    protected DirectoryInfo Output { get; } = Directory.CreateTempSubdirectory("swarm-publish-");

    protected IDistributedApplicationBuilder Builder { get; } = DistributedApplication.CreateBuilder(
        new DistributedApplicationOptions
        {
            Args = ["--operation", "publish"],
            AssemblyName = "AppHost",
            DisableDashboard = true,
        });

    protected IResourceBuilder<SwarmEnvironmentResource> Swarm { get; }

    public void Dispose()
    {
        Output.Delete(recursive: true);
        GC.SuppressFinalize(this);
    }

    protected static string Label(JsonNode file, string service, string name) =>
        $"{file["services"]![service]!["deploy"]?["labels"]?[$"swarmorleans.{name}"]}";

    protected IResourceBuilder<DotnetProjectResource> AddProject(string name)
    {
        var path = Path.Combine(Output.FullName, "App.csproj");
        File.WriteAllText(path, """<Project Sdk="Microsoft.NET.Sdk.Web" />""");
        return Builder.AddDotnetProject(name, path, launch => launch.ExcludeLaunchProfile = true);
    }

    private protected async Task<(ComposeProject Project, JsonNode File)> PublishAsync()
    {
        await using var application = Builder.Build();
        var model = application.Services.GetRequiredService<DistributedApplicationModel>();
        var project = await ServiceWriter.WriteAsync(
            Swarm.Resource, model, Builder.ExecutionContext, Output.FullName, Stop);
        return (project, await ReadBackAsync(project));
    }

    private protected async Task<JsonNode> ReadBackAsync(ComposeProject project)
    {
        await File.WriteAllTextAsync(Path.Combine(Output.FullName, "compose.yaml"), project.ToString(), Stop);
        var read = await Cli.Wrap(Swarm.Resource.Swarmctl)
            .WithArguments(["compose", "config", "--format", "json"])
            .WithWorkingDirectory(Output.FullName)
            .WithEnvironmentVariables(project.Variables.ToDictionary(variable => variable.Key, string? (_) => "value"))
            .WithValidation(CommandResultValidation.None)
            .ExecuteBufferedAsync(Stop);
        Assert.Equal("", read.StandardError);
        return JsonNode.Parse(read.StandardOutput)!;
    }
}
