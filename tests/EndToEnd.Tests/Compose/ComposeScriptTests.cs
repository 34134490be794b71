using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>What installation and release scripts that were written for Docker Compose count on.</summary>
public sealed class ComposeScriptTests(SharedLab shared) : SharedLabTest(shared)
{
    private const string Release = """
        services:
          init: {image: tiny, command: [sh, -c, "[ $$RELEASE != 3 ]"], environment: [RELEASE]}
          app:
            image: tiny
            command: sleep 9999
            init: true
            restart: always
            environment: [RELEASE]
            depends_on: {init: {condition: service_completed_successfully}}
        """;

    // The app saves its state when it is stopped, which needs the database.
    private const string Shop = """
        services:
          db:
            image: handmade
            command: httpd -f -h /www
            init: true
            healthcheck: {test: "wget -qO- http://127.0.0.1/made", interval: 1s}
          app:
            image: tiny
            command: [sh, -c, "trap 'sleep 1; wget -qO /out/saved http://db/made; exit' TERM; sleep 9999 & wait"]
            depends_on: [db]
            volumes: ["out:/out"]
          tool:
            image: tiny
            profiles: [tools]
            depends_on: {db: {condition: service_healthy}}
            volumes: ["out:/out"]
        volumes:
          out:
        """;

    [Fact]
    public async Task DetachedUp_ReturnsWithTheNewRelease_AndFailsWithItsMigration()
    {
        await StartAsync();
        await Client.WriteAsync("release/compose.yaml", Release);
        const string Up = "swarmctl compose up -d --no-push-local";
        await Client.ShellAsync($"cd release; RELEASE=1 {Up}");

        var answer = await Client.ShellAsync(
            $"cd release; RELEASE=2 {Up}; swarmctl compose exec -T app sh -c 'echo is $RELEASE' </dev/null");

        Assert.EndsWith("is 2\n", answer);
        Assert.Matches(@"release_app\.1 .* sleep 9999\n", await Client.ShellAsync("swarmctl compose -p release top"));
        Assert.Contains("release_init has failed", await Client.ShellFailsAsync($"cd release; RELEASE=3 {Up}"));
    }

    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task LocalImage_ServesARunBeforeUp_AndOutlivesItsDependantAtDown()
    {
        await StartAsync();
        await Client.WriteAsync("script/compose.yaml", Shop);
        await Client.WriteAsync("script/Dockerfile", "FROM tiny\nCOPY made /www/made\n");
        await Client.WriteAsync("script/made", "by hand");
        await Client.ShellAsync("cd script; docker build -t handmade .");

        Assert.Equal("by hand", await ComposeAsync("run -T tool wget -qO- http://db/made"));
        Assert.Equal("db\n", await ComposeAsync("ps --services"));

        await ComposeAsync("up -d");
        await Client.ShellAsync("docker image rm handmade");
        Assert.Equal("Nothing has changed.\n", await ComposeAsync("up -d"));
        await ComposeAsync("down");

        await Client.WriteAsync("script/run.env", "FILES='/out/saved /again/saved /made'");
        const string Flags = "-T --no-deps -v out:/again -v ./made:/made:ro --env-from-file run.env";
        Assert.Equal("by handby handby hand", await ComposeAsync($"run {Flags} tool sh -c 'cat $FILES'"));
        Assert.Contains("Removed network script_default", await ComposeAsync("down -v"));
    }

    // Standard output alone, unless it fails.
    private Task<string> ComposeAsync(string line) =>
        Client.ShellAsync($"cd script; swarmctl compose {line} </dev/null 2>log || {{ cat log; false; }}");
}
