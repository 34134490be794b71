using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

public sealed class SupportBundleTests(SharedLab shared) : SharedLabTest(shared)
{
    [Fact]
    public async Task Bundle_IsPrivate_AndOmitsCommandLinesInTaskErrors()
    {
        await StartAsync();
        await CtlAsync("service create --name broken --image tiny --command /missing/hunter2 --restart-delay 1s");
        await Client.UntilPrintsAsync("swarmctl service explain broken", "hunter2");
        await Client.WriteAsync("existing.tar.gz", "old");

        foreach (var path in (string[])["new.tar.gz", "existing.tar.gz"])
        {
            await CtlAsync($"support {path}");

            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(Client.PathOf(path)));
            var content = await Client.RunAsync("zcat", path);
            Assert.Contains("(error redacted)", content);
            Assert.DoesNotContain("hunter2", content);
        }
    }
}
