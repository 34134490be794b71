using SwarmOrleans.Lab.Engines;
using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd.ComposeDifferential;

/// <summary>Lines of CI scripts print the same with Docker Compose and with swarmctl.</summary>
[Trait(Tier.Trait, Tier.Extended)]
public sealed class ScriptDifferentialTests : LabTest
{
    private const string File = $$"""
        services:
          db:
            image: tiny
            pull_policy: never
            command: [sh, -c, "trap 'echo bye; exit 5' TERM; echo up; sleep 999 & wait"]
            ports: ["8080:80", "127.0.0.1:8081:81/udp"]
          test:
            image: tiny
            pull_policy: never
            command: [sh, -c, "sleep 3; seq 2000; exit ${STATUS:-3}"]
            depends_on: [db]
            volumes: ["data:/data"]
          named:
            image: {{Registry.Address}}/named:1
            build: {context: ., tags: ["{{Registry.Address}}/named:2"]}
            profiles: [built]
          unnamed: {build: ., profiles: [built]}
        volumes:
          data:
        """;

    private const string Functions = """
        set +e; cd ci; exec </dev/null 2>>log
        quiet() { c "$@" >&2 && echo ok || echo failed; }
        attached() {
          c up "$@" >out; echo $? $(grep -cE '^test-1 +\| [0-9]+$' out)
          grep -oE '\| (up|bye)|[a-z]+-1 exited with code [0-9]+' out | LC_ALL=C sort
        }
        """;

    private const string Both = "db-1 exited with code 5 test-1 exited with code";

    private static readonly (string Script, string Output)[] Lines =
    [
        ("attached --abort-on-container-exit; c ps --services", $"3 2000 {Both} 3 | bye | up"),
        ("attached --exit-code-from db", $"5 2000 {Both} 3 | bye | up"),
        ("STATUS=0 attached --exit-code-from test", $"0 2000 {Both} 0 | bye | up"),
        ("STATUS=0 attached --exit-code-from test", $"0 2000 {Both} 0 | bye | up"),
        ("attached --exit-code-from test test; c ps --services", "3 2000 test-1 exited with code 3 db"),
        ("c port db 80; c port --protocol UDP db 81", "0.0.0.0:8080 127.0.0.1:8081"),
        ("quiet port db 81; quiet port --index 2 db 80; quiet port test 80", "failed failed failed"),
        ("c run -T -v data:/a -v ./to:/b test sh -c 'echo kept >/a/f; cp /data/f /b'; cat to/f", "kept"),
        ("c run -T -v other:/data test ls /data; docker volume ls -qf name=other", "other"),
        (
            "echo 'A=\"1 $B\"' >1; printf 'A=2\\nB=2\\nC=$A' >2; "
                + "c run -T --env-from-file 1 --env-from-file 2 -e B=flag test sh -c 'echo $A,$B,$C'",
            "1 flag,flag,1 flag"),
        ("quiet down; quiet scale db=1; c ps --services; c scale db=0; c ps --services", "ok ok db"),
        ("quiet --compatibility build --push unnamed; docker images -q ci_unnamed | wc -l", "ok 1"),
        ("quiet build --push named", "failed"),
        (
            $"export DOCKER_CONFIG={Registry.LoginDirectory}; quiet build --push named; "
                + $"docker pull -q {Registry.Address}/named:2",
            $"ok {Registry.Address}/named:2"),
    ];

    [Fact]
    public async Task Script_PrintsWhatItDoesWithDockerCompose()
    {
        await StartAsync(new LabOptions { Hosts = 1, ClientEngine = true }, "docker-compose", Registry.Program);

        var faults = await Task.WhenAll(RunAsync(Client, "docker-compose"), RunAsync(Hosts[0], "swarmctl compose"));

        Assert.True(faults.All(fault => fault.Length == 0), string.Join('\n', faults));
    }

    private static async Task<string> RunAsync(Host host, string program)
    {
        await using var registry = await Registry.StartAsync(host);
        await host.WriteAsync("ci/compose.yaml", File);
        await host.WriteAsync("ci/Dockerfile", "FROM tiny\nLABEL built=yes\n");
        var faults = new List<string>();
        foreach (var (script, expected) in Lines)
        {
            var result = await host.TryAsync(
                "bash", "-c", $"{Functions}\nc() {{ timeout 90 {program} \"$@\"; }}\n{script}");
            var output = string.Join(' ', result.StandardOutput.Lines());
            if (output != expected)
            {
                faults.Add($"{program}: {script} printed \"{output}\"\n{await host.RunAsync("tail", "ci/log")}");
            }
        }

        return string.Join('\n', faults);
    }
}
