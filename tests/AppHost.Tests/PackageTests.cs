using CliWrap;
using CliWrap.Buffered;

namespace SwarmOrleans.Tests.AppHost;

/// <summary>The package as others use it: an app host outside this repository, which knows nothing of us but the folder that the package is in.</summary>
public sealed class PackageTests : IDisposable
{
    // Packages of one version are never read again: each run has its own.
    private readonly string _version = $"0.7.0-test{Guid.NewGuid():n}";
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("swarm-package-");

    [Fact]
    public async Task SampleAppHost_BuildsFromThePackage_AndStartsASwarm()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        var repository = new DirectoryInfo(AppContext.BaseDirectory).Parent!.Parent!.Parent!.Parent!.FullName;
        var configuration = new DirectoryInfo(AppContext.BaseDirectory.TrimEnd('/')).Name;
        var packages = _directory.CreateSubdirectory("packages").FullName;
        foreach (var library in (string[])["Core/Messages", "Core/Contracts", "Sdk/Hosting"])
        {
            await DotnetAsync(repository, "pack", library, "-c", configuration, "--no-build", "-o", packages, $"-p:PackageVersion={_version}");
        }


        var sample = _directory.CreateSubdirectory("app").FullName;
        Copy(Path.Combine(repository, "tests", "AppHost.Tests", "Sample"), sample);
        var project = Path.Combine(sample, "AppHost.csproj");
        var text = await File.ReadAllTextAsync(project, cancellationToken);
        var changed = text.Replace("Version=\"0.7.0\"", $"Version=\"{_version}\"", StringComparison.Ordinal);
        await File.WriteAllTextAsync(project, changed, cancellationToken);
        await File.WriteAllTextAsync(
            Path.Combine(sample, "nuget.config"),
            $"<configuration><packageSources><add key=\"swarm\" value=\"{packages}\" /></packageSources></configuration>",
            cancellationToken);
        await DotnetAsync(sample, "build", "-v", "q", "-warnaserror");

        using var host = AppHostProcess.StartProgram("dotnet", sample, "run", "--no-build");
        await host.WritesAsync("alias swarmctl=");
        var swarmctl = host.Output[(host.Output.IndexOf("alias swarmctl=", StringComparison.Ordinal) + "alias swarmctl=".Length)..].Split('\n')[0];
        var nodes = await Cli.Wrap(swarmctl).WithArguments(["--socket", $"{host.StateDirectory}/sockets/swarm.sock", "node", "ls"]).ExecuteBufferedAsync(cancellationToken);

        Assert.Contains(_version, swarmctl, StringComparison.Ordinal);
        Assert.Equal(5, nodes.StandardOutput.Split(" READY ").Length - 1);
        host.Signal(AppHostProcess.Terminate);
        await host.EndsAsync();
        await Leftovers.AreGoneAsync(host.StateDirectory);
    }

    public void Dispose()
    {
        _directory.Delete(recursive: true);
        var cache = Environment.GetEnvironmentVariable("NUGET_PACKAGES")
            ?? Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".nuget", "packages");
        foreach (var library in (string[])["contracts", "hosting"])
        {
            var cached = Path.Combine(cache, $"swarmorleans.{library}", _version);
            if (Directory.Exists(cached))
            {
                Directory.Delete(cached, recursive: true);
            }
        }
    }

    private static async Task DotnetAsync(string directory, params string[] arguments)
    {
        var result = await Cli.Wrap("dotnet").WithWorkingDirectory(directory).WithArguments(arguments)
            .WithValidation(CommandResultValidation.None).ExecuteBufferedAsync(TestContext.Current.CancellationToken);
        Assert.True(result.ExitCode == 0, $"dotnet {string.Join(' ', arguments)}:\n{result.StandardOutput}\n{result.StandardError}");
    }

    private static void Copy(string from, string to)
    {
        foreach (var file in Directory.EnumerateFiles(from, "*", SearchOption.AllDirectories))
        {
            var target = Path.Combine(to, Path.GetRelativePath(from, file));
            Directory.CreateDirectory(Path.GetDirectoryName(target)!);
            File.Copy(file, target);
        }
    }
}
