using System.Reflection;

namespace SwarmOrleans.Hosting.Deploying;

/// <summary>
/// A project that wraps the dashboard's NuGet package. Aspire builds its image like any other, so the dashboard has the
/// app host's version and shares the projects' base image.
/// </summary>
internal static class DashboardProject
{
    /// <returns>The path of the project file.</returns>
    public static string Write(string appHostDirectory, string name)
    {
        var aspire = typeof(IResource).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!;
        var version = aspire.InformationalVersion.Split('+')[0];
        var directory = Directory.CreateDirectory(Path.Combine(appHostDirectory, "obj", name)).FullName;
        foreach (var inherited in new[] { "Build.props", "Build.targets", "Packages.props" })
        {
            File.WriteAllText(Path.Combine(directory, $"Directory.{inherited}"), "<Project />");
        }

        var path = Path.Combine(directory, "Dashboard.csproj");
        File.WriteAllText(path, $"""
            <Project Sdk="Microsoft.NET.Sdk.Web">
              <PropertyGroup>
                <TargetFramework>net11.0</TargetFramework>
                <OutputType>Library</OutputType>
                <DebugType>none</DebugType>
                <GenerateAssemblyInfo>false</GenerateAssemblyInfo>
                <GenerateTargetFrameworkAttribute>false</GenerateTargetFrameworkAttribute>
                <NoWarn>CS2008</NoWarn>
                <Package>aspire.dashboard.sdk.linux-x64</Package>
                <Package Condition="'$(RuntimeIdentifier)' == 'linux-arm64'">aspire.dashboard.sdk.linux-arm64</Package>
              </PropertyGroup>
              <ItemGroup>
                <PackageDownload Include="$(Package)" Version="[{version}]" />
                <ContainerAppCommand Include="/app/Aspire.Dashboard" />
              </ItemGroup>
              <Target Name="AddDashboard" AfterTargets="CopyFilesToPublishDirectory">
                <ItemGroup>
                  <Tool Include="$(NuGetPackageRoot)/$(Package)/{version}/tools/**" />
                </ItemGroup>
                <Copy SourceFiles="@(Tool)" DestinationFolder="$(PublishDir)%(RecursiveDir)" />
              </Target>
            </Project>
            """);
        return path;
    }
}
