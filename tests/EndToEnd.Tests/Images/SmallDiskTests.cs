using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>A team builds previews on its only server.</summary>
public sealed class SmallDiskTests : LabTest
{
    private const string Dockerfile = """
        FROM tiny AS compile
        COPY app /source
        FROM tiny
        COPY --from=compile /source /app
        CMD ["serve"]
        """;

    private const string Database = """
        services:
          db: {image: tiny, pull_policy: never, restart: always, volumes: ["data:/data"]}
        volumes: {data: {}}
        """;

    private Host Server => Hosts[0];

    [Fact]
    public async Task ImagesOfRemovedPreviews_GiveWayToAPushAndToABackup_AndLeaveNothing()
    {
        await StartAsync(new LabOptions { Hosts = 1, DiskMegabytes = 1024 }, "restic");
        await Server.ShellAsync("printf 'FROM tiny\\nLABEL owner=user' | docker build -");
        var usersImages = await ImagesAsync();
        await Swarm.CtlAsync("cluster", "update", "default", "--image-quota", "50m");
        await Server.WriteAsync("preview/Dockerfile", Dockerfile);
        await Server.WriteAsync("preview/compose.yaml", "services: {web: {build: ., restart: always}}");
        foreach (var number in (int[])[1, 2])
        {
            await Server.ShellAsync($"""
                cd preview; head -c 30M <(yes {number}) > app
                swarmctl compose -p pr{number} up -d --build
                swarmctl compose -p pr{number} down
                """);
        }

        Assert.StartsWith("pr2/web@", Assert.Single((await Swarm.CtlAsync("image", "ls", "-q")).Lines()));

        await Server.WriteAsync("shop/compose.yaml", Database);
        await Server.ShellAsync("""
            cd shop; swarmctl compose up -d
            swarmctl exec shop_db -- sh -c 'yes row | head -c 70000000 > /data/rows'
            """);
        await FillAsync(percent: 83);
        await Server.ShellAsync($"""
            echo a-long-test-password > password; mkdir {Lab.Directory}/target
            swarmctl backup enable {Lab.Directory}/target --password-file password
            swarmctl backup verify
            """);

        await FillAsync(percent: 98);
        await Wait.UntilAsync("only the user's images are left", async () => await ImagesAsync() == usersImages);
    }

    private Task<string> ImagesAsync() => Server.ShellAsync("docker images -aq | sort -u");

    private Task<string> FillAsync(int percent) => Server.ShellAsync($"""
        sync -f .; read -r used free < <(df -m --output=used,avail . | tail -1)
        fallocate -l $(((used + free) * {percent} / 100 - used))M other{percent}
        """);
}
