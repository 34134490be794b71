using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

public sealed class FootprintTests
{
    [Fact]
    public async Task Worker_LoadsNoManagerCode_AndItsDockerApiOnlyForAClient()
    {
        var directory = Directory.CreateTempSubdirectory("footprint-").FullName;
        var swarm = new TestSwarm
        {
            // The package is one file, so its memory map names no assemblies.
            Swarmd = BuiltPrograms.Find("Node", "swarmd"),
            ArgumentsOf = name => ["--local-docker-api", $"{directory}/{name}.sock"],
        };
        await using (swarm)
        {
            await swarm.StartAsync(managers: 1, workers: 1);
            string[] parts = ["/Orleans.", "/DotNext.", "/Raft.dll", "/Web.dll", ".Kestrel."];
            IEnumerable<string> LoadedBy(string node) => parts.Where(File.ReadAllText($"/proc/{swarm[node].Id}/maps").Contains);

            Assert.Contains("/Orleans.", LoadedBy("m1"));
#if !DEBUG // The JIT compiler loads whatever a method mentions.
            Assert.Empty(LoadedBy("w1"));
#endif

            using var client = new HttpClient(Contracts.UnixSocketHandler.To($"{directory}/w1.sock"));
            Assert.Contains("\"w1\"", await client.GetStringAsync(new Uri("http://docker/info"), TestContext.Current.CancellationToken), StringComparison.Ordinal);
            Assert.Contains(".Kestrel.", LoadedBy("w1"));
        }

        Directory.Delete(directory, recursive: true);
    }
}
