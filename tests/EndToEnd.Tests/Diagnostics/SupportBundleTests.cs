using System.IO.Compression;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

public sealed class SupportBundleTests
{
    [Fact]
    public async Task Bundle_IsPrivate_AndOmitsCommandLinesInTaskErrors()
    {
        DockerDaemon.RequireDocker();
        await using var docker = await DockerDaemon.StartAsync();
        await docker.ImportAsync("busybox:1");
        await using var swarm = new TestSwarm("docker", docker.Socket);
        await swarm.StartFirstAsync("m1");
        await swarm.DoAsync("service", "create", "--name", "broken", "--image", "busybox:1", "--command", "/missing/hunter2", "--restart-delay", "1s");
        await swarm.UntilAsync("the error quotes the command", async () => (await swarm.DoAsync("service", "explain", "broken")).Contains("hunter2", StringComparison.Ordinal));
        await File.WriteAllTextAsync(swarm.DirectoryOf("existing"), "old", TestContext.Current.CancellationToken);

        foreach (var path in (string[])[swarm.DirectoryOf("new"), swarm.DirectoryOf("existing")])
        {
            await swarm.DoAsync("support", path);

            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(path));
            using var archive = new StreamReader(new GZipStream(File.OpenRead(path), CompressionMode.Decompress));
            var content = await archive.ReadToEndAsync(TestContext.Current.CancellationToken);
            Assert.Contains("(error redacted)", content, StringComparison.Ordinal);
            Assert.DoesNotContain("hunter2", content, StringComparison.Ordinal);
        }
    }
}
