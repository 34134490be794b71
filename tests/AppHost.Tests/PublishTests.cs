using System.Text.Json.Nodes;
using CliWrap;
using CliWrap.Buffered;
using Microsoft.Extensions.DependencyInjection;
using SwarmOrleans.Hosting.Deploying;

namespace SwarmOrleans.Tests.AppHost;

/// <summary>The Compose project of an application, as swarmctl reads it back.</summary>
public sealed class PublishTests : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("swarm-publish-");
    private readonly IDistributedApplicationBuilder _builder = DistributedApplication.CreateBuilder(
        new DistributedApplicationOptions { Args = ["--operation", "publish"], AssemblyName = "AppHost", DisableDashboard = true });

    private readonly IResourceBuilder<Hosting.SwarmEnvironmentResource> _swarm;

    public PublishTests() => _swarm = _builder.AddSwarmEnvironment("prod").WithStackName("shop");

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public void Dispose() => _directory.Delete(recursive: true);

    [Fact]
    public async Task References_Order_Volumes_AndEndpoints_AreMapped()
    {
        _swarm.WithDomain("example.com");
        var db = _builder.AddContainer("db", "db").WithVolume("app-0123456789-db-data", "/data").WithEndpoint(6432, 5432, isExternal: true).WithSwarmHealthCheck("ready");
        var migration = _builder.AddContainer("migration", "job").WaitFor(db);
        var api = _builder.AddContainer("Api", "api").WithHttpEndpoint(80, 81).WaitForCompletion(migration).WithAnnotation(new ReplicaAnnotation(2));
        _builder.AddContainer("web", "web").WithHttpEndpoint(targetPort: 3000).WithExternalHttpEndpoints().WithReference(api.GetEndpoint("http"))
            .WithContainerFiles("/etc", [new ContainerFile { Name = "a.conf", Contents = "x=$y" }]);

        var (_, file) = await PublishAsync();

        var services = file["services"]!;
        Assert.Contains("http://api:81", services["web"]!["environment"]!.AsObject().Select(variable => $"{variable.Value}"));
        Assert.Equal("web.example.com:3000", $"{services["web"]!["deploy"]!["labels"]!["swarmorleans.route"]}");
        Assert.Equal("x=$$y", $"{file["configs"]![$"{services["web"]!["configs"]![0]!["source"]}"]!["content"]}");
        Assert.Equal("2 service_completed_successfully", $"{services["api"]!["deploy"]!["replicas"]} {services["api"]!["depends_on"]!["migration"]!["condition"]}");
        Assert.Equal("no service_healthy", $"{services["migration"]!["restart"]} {services["migration"]!["depends_on"]!["db"]!["condition"]}");
        Assert.Equal("db-data 6432", $"{services["db"]!["volumes"]![0]!["source"]} {services["db"]!["ports"]![0]!["published"]}");
    }

    [Fact]
    public async Task Secrets_AreNotInTheFile_AndValuesWithThemAreTemplates()
    {
        var key = _builder.AddParameter("key", "hunter2", secret: true);
        var password = _builder.AddParameter("password", new GenerateParameterDefault(), secret: true);
        _builder.AddContainer("web", "web").WithEnvironment("KEY", key).WithEnvironment("URL", $"db://{password.Resource:uri}@db/$x").WithEnvironment("REGION", _builder.AddParameter("region", "north"));

        var (project, file) = await PublishAsync();

        Assert.DoesNotMatch("hunter2|north", project.ToString());
        Assert.Equal("KEY=key,URL=web.url", $"{file["services"]!["web"]!["deploy"]!["labels"]!["swarmorleans.secret-env"]}");
        Assert.Equal("db://{{ secret \"password\" | uriescape }}@db/$$x", $"{file["secrets"]!["web.url"]!["content"]}");
        Assert.Equal(["PARAMETER_KEY", "PARAMETER_REGION", "shop_password"], project.Variables.Keys.Concat(project.Generated.Keys));
    }

    [Fact]
    public async Task Text_StaysText()
    {
        string[] texts = ["", "no", "1e3", "a: b #c", "${HOME}", "line\nbreak\t\"\\uD83D\\", "é😀\u2028\u007f", " {{.Task}} "];
        _builder.AddContainer("web", "web").WithArgs(texts);

        var (_, file) = await PublishAsync();

        Assert.Equal(texts.Select(ComposeProject.Escape), file["services"]!["web"]!["command"]!.AsArray().Select(argument => $"{argument}"));
    }

    [Fact]
    public async Task SecretInAnArgument_IsRefused()
    {
        _builder.AddContainer("web", "web").WithArgs(_builder.AddParameter("key", "hunter2", secret: true));

        Assert.Contains("contains parameter key", (await Assert.ThrowsAsync<DistributedApplicationException>(PublishAsync)).Message, StringComparison.Ordinal);
    }

    private async Task<(ComposeProject Project, JsonNode File)> PublishAsync()
    {
        await using var application = _builder.Build();
        var project = await ServiceWriter.WriteAsync(_swarm.Resource, application.Services.GetRequiredService<DistributedApplicationModel>(), _builder.ExecutionContext, _directory.FullName, Stop);
        await File.WriteAllTextAsync(Path.Combine(_directory.FullName, "compose.yaml"), project.ToString(), Stop);
        var read = await Cli.Wrap(_swarm.Resource.Swarmctl).WithArguments(["compose", "config", "--format", "json"]).WithWorkingDirectory(_directory.FullName)
            .WithEnvironmentVariables(project.Variables.ToDictionary(variable => variable.Key, string? (_) => "value")).WithValidation(CommandResultValidation.None).ExecuteBufferedAsync(Stop);
        Assert.Equal("", read.StandardError);
        return (project, JsonNode.Parse(read.StandardOutput)!);
    }
}
