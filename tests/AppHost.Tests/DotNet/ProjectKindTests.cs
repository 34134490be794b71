namespace SwarmOrleans.Tests.AppHost;

/// <summary>Aspire has two kinds of project resources: that of AddDotnetProject, and that of AddProject.</summary>
public sealed class ProjectKindTests : ModelTest
{
    [Fact]
    public async Task BothKinds_BecomeTheSameService()
    {
        Swarm.WithDomain("example.com").WithDashboard();
        AddProject("api").WithHttpEndpoint(port: 5080).WithHttpsEndpoint().WithExternalHttpEndpoints();
#pragma warning disable CS0618 // Existing app hosts call it.
        Builder.AddProject("blog", Path.Combine(Output.FullName, "App.csproj"), launchProfileName: null)
#pragma warning restore CS0618
            .WithHttpEndpoint(port: 5081).WithHttpsEndpoint().WithExternalHttpEndpoints();

        var (project, file) = await PublishAsync();

        var api = file["services"]!["api"]!.ToJsonString();
        var blog = file["services"]!["blog"]!.ToJsonString();
        Assert.Equal(api, blog.Replace("blog", "api", StringComparison.Ordinal));
        Assert.Equal("api.example.com:8080", Label(file, "api", "route"));
        Assert.DoesNotContain(project.Warnings, warning => warning.Contains("executable", StringComparison.Ordinal));
    }
}
