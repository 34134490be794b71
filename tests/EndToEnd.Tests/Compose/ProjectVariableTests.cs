using System.Text;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>Ana and Ben have a checkout each, and neither has a plain <c>.env</c>.</summary>
public sealed class ProjectVariableTests : LabTest
{
    private const string Value = " a'b\"c $HOME ${X} $$ \\n # {{.Node.ID}} = ü€\r\n\tlast\\\n";
    private const string Up = "swarmctl compose up";
    private const string Print = "(printf %s \"$KEY\"; cat /run/secrets/key) | busybox base64";
    private const string WithKey = "export SOPS_AGE_KEY_FILE=~/age.key;";

    private const string Project = """
        name: shop
        x-common: &common
          image: tiny
          pull_policy: never
          restart: always
          stop_grace_period: 1s
          deploy: {update_config: {monitor: 1s}, rollback_config: {monitor: 1s}}
        services:
          db: {<<: *common, environment: [KEY], secrets: [key]}
          web: {<<: *common, env_file: .env, secrets: [key], depends_on: [db]}
        secrets:
          key: {environment: KEY}
        """;

    [Fact]
    public async Task TwoCheckouts_TakeTurns_WithStoredVariables()
    {
        await StartWithCheckoutsAsync();
        await InAsync("ana", $"swarmctl compose env set KEY < ../value; swarmctl compose env set COLOUR=blue; {Up}");

        await TakeTurnsAsync("", "swarmctl compose env set COLOUR=green");

        // The log has the variables, and is encrypted.
        await InAsync("ana", "swarmctl compose env set UNUSED=needle-in-the-state");
        await InAsync("ana", "test -d /var/lib/swarmd/raft; ! grep -rq needle-in-the-state /var/lib/swarmd");
    }

    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task TwoCheckouts_TakeTurns_WithSops_AndFailWithoutItsKey()
    {
        await StartWithCheckoutsAsync("sops", "age-keygen", "jq");
        const string Encrypt = "sops -e --age $(age-keygen -y ~/age.key)";
        await InAsync("ana", "age-keygen -o ~/age.key; jq -Rs '{KEY: ., COLOUR: \"blue\"}' ../value > ~/v.json");
        await InAsync("ana", $"{Encrypt} --output-type yaml ~/v.json > .env; sed 's/$/\\r/' .env > ../ben/.env");
        await InAsync("ana", WithKey + Up);

        await TakeTurnsAsync(WithKey, $"sed -i s/blue/green/ ~/v.json; {Encrypt} ~/v.json > .env");

        var before = await ContainersAsync();
        Assert.Contains("sops cannot decrypt", await InAsync("ben", $"! {Up}"));
        Assert.Contains("sops cannot decrypt", await InAsync("ben", "! swarmctl compose env import .env"));
        await InAsync("ben", "swarmctl compose ps; swarmctl compose history");

        // The same values in SOPS's formats dotenv and binary, and then from the swarm.
        await Hosts[0].WriteAsync("v.env", """
            export KEY=" a'b\"c \$HOME \${X} \$\$ \\n # {{.Node.ID}} = ü€\r\n\tlast\\\n"
            COLOUR='blue' # a comment
            """);
        foreach (var type in (string[])["dotenv", "binary"])
        {
            await InAsync("ana", $"{WithKey} {Encrypt} --input-type {type} --output-type {type} ~/v.env > .env; {Up}");
        }

        await InAsync("ana", $"{WithKey} swarmctl compose env import .env");
        await InAsync("ben", $"rm .env; {Encrypt} ~/value > key.enc; {Up}");
        await InAsync("ben", "sed -i 's/environment: KEY/file: key.enc, x-swarmorleans-decrypt: true/' compose.yaml");
        Assert.Contains("sops cannot decrypt", await InAsync("ben", $"! {Up}"));
        await InAsync("ben", WithKey + Up);
        Assert.Equal(before, await ContainersAsync());
    }

    private static void AssertExact(string base64) =>
        Assert.Equal(Encoding.UTF8.GetBytes(Value + Value), Convert.FromBase64String(base64));

    private async Task StartWithCheckoutsAsync(params string[] tools)
    {
        await StartAsync(new LabOptions { Hosts = 1 }, tools);
        await Hosts[0].WriteAsync("ana/compose.yaml", Project);
        await Hosts[0].WriteAsync("ben/compose.yaml", Project);
        await Hosts[0].WriteAsync("value", Value);
    }

    private async Task TakeTurnsAsync(string prefix, string turnGreen)
    {
        var first = await ContainersAsync();
        Assert.Contains("Nothing has changed", await InAsync("ben", prefix + Up));
        await InAsync("ben", $"{prefix} swarmctl compose run -T web sh -c '{Print}' > printed");
        AssertExact(await InAsync("ben", "cat printed"));
        Assert.Equal(first, await ContainersAsync());

        await InAsync("ben", $"{prefix} {turnGreen}; {Up}");
        Assert.Equal("green\n", await Hosts[0].InsideAsync("shop_web", "echo $COLOUR"));
        await InAsync("ana", "swarmctl compose rollback");
        Assert.Equal("blue\n", await Hosts[0].InsideAsync("shop_web", "echo $COLOUR"));

        Assert.Equal(first.Db, (await ContainersAsync()).Db);
        AssertExact(await Hosts[0].InsideAsync("shop_db", Print));
        AssertExact(await Hosts[0].InsideAsync("shop_web", Print));
    }

    private Task<string> InAsync(string checkout, string script) =>
        Hosts[0].ShellAsync($"set -e; exec 2>&1; cd {checkout}; {script}");

    private async Task<(string Db, string Web)> ContainersAsync() =>
        (await StartOfAsync("shop_db"), await StartOfAsync("shop_web"));

    private async Task<string> StartOfAsync(string service)
    {
        var container = Assert.Single(await Hosts[0].Engine.ContainersAsync(service));
        return await Hosts[0].Engine.InspectAsync(container, "{{.Id}} {{.State.StartedAt}}");
    }
}
