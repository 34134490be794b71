using System.Diagnostics;
using SwarmOrleans.Cli.Commands.Nodes;

namespace SwarmOrleans.Tests.Unit.CommandLine;

/// <summary>Runs the step's own shell function on a directory that stands for /boot.</summary>
public sealed class NewerKernelTests : IDisposable
{
    private readonly DirectoryInfo _boot = Directory.CreateTempSubdirectory("boot-");

    public void Dispose() => _boot.Delete(recursive: true);

    [Theory]
    [InlineData("6.1.0-30-amd64", "", "")]
    [InlineData("6.1.0-30-amd64", "6.1.0-9-amd64 6.1.0-30-amd64", "")]
    [InlineData("6.1.0-9-amd64", "6.1.0-9-amd64 6.1.0-30-amd64", "6.1.0-30-amd64")]
    [InlineData("6.1.0-30-amd64", "6.1.0-30-amd64 6.1.0-30-cloud-amd64 6.1.0-31-amd64.dpkg-new", "")]
    [InlineData("6.8.0-99-generic", "6.8.0-99-generic 6.8.0-100-generic", "6.8.0-100-generic")]
    [InlineData("6.12.9+deb13-amd64", "6.12.9+deb13-amd64 6.12.43+deb13-amd64", "6.12.43+deb13-amd64")]
    [InlineData("6.12.43+deb13-amd64", "6.1.0-40-amd64 6.12.43+deb13-amd64", "")]
    public async Task HighestRelease_Counts(string running, string installed, string expected) =>
        Assert.Equal(expected, await FindAsync(running, installed, DateTimeOffset.UtcNow.AddHours(1)));

    [Fact]
    public async Task RunningRelease_Counts_IfItsFileIsYoungerThanTheBoot() =>
        Assert.Equal("6.1.0-30", await FindAsync("6.1.0-30", "6.1.0-30", DateTimeOffset.UtcNow.AddHours(-1)));

    private async Task<string> FindAsync(string running, string installed, DateTimeOffset bootTime)
    {
        foreach (var release in installed.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            File.Create(Path.Combine(_boot.FullName, $"vmlinuz-{release}")).Dispose();
        }

        var script = RootShell.Script("inspect.sh") + "newer_kernel \"$@\"";
        string[] arguments = ["-c", script, "sh", _boot.FullName, running, $"{bootTime.ToUnixTimeSeconds()}"];
        var result = await Process.RunAndCaptureTextAsync("sh", arguments, TestContext.Current.CancellationToken);
        Assert.Equal("", result.StandardError);
        return result.StandardOutput.Trim();
    }
}
