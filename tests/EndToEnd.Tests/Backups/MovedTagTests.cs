using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>The tag of a running PostgreSQL moves to Debian 13's C library, and to another order of text.</summary>
[Trait(Tier.Trait, Tier.Extended)]
public sealed class MovedTagTests : BackupLabTest
{
    private const string Up = "cd shop; swarmctl compose up";
    private const string Refusal = @"glibc 2\.41 instead of glibc 2\.36(?s:.*)15-bookworm";
    private const string Found = "set enable_seqscan = off; "
        + "select count(*) from generate_series(1, 2000) n where (select true from names where name = word(n))";

    private static readonly string Trixie = Path.Combine(BuiltPrograms.Repository, "artifacts", "roots", "trixie");

    private Host Node => Hosts[0];

    [Fact]
    public async Task Up_FailsAndKeepsTheServer_UntilItIsStopped_AndTheRemedyRepairsTheIndexes()
    {
        Assert.SkipUnless(Directory.Exists(Trixie), "needs the C library of the check postgres-upgrade");
        var image = DatabaseImages.Postgres with { Programs = [.. DatabaseImages.Postgres.Programs, "getconf"] };
        await StartAsync(new LabOptions { Hosts = 1, Images = [image] }, "localedef");
        await MoveTagAsync("""
            mkdir -p root/usr/lib/locale root/etc; cp -r /usr/lib/locale/C.utf8 root/usr/lib/locale/en_US.utf8
            echo VERSION_CODENAME=bookworm > root/etc/os-release
            """);
        await Node.WriteAsync("shop/compose.yaml", """
            services:
              db:
                image: postgres:15
                restart: always
                environment: {POSTGRES_PASSWORD: secret, POSTGRES_USER: admin, POSTGRES_DB: my shop, LANG: en_US.utf8}
                volumes: ["db:/var/lib/postgresql/data"]
                healthcheck: {test: pg_isready -h 127.0.0.1, interval: 2s, start_period: 2m}
            volumes: {db: }
            """);
        await RunAsync(Node, Up);
        await SqlAsync("create function word(int) returns text return translate(md5(\\$1::text), 'ace', 'ACE')");
        await SqlAsync("create table names (name text primary key)");
        await SqlAsync("insert into names select word(n) from generate_series(1, 2000) n");

        await MoveTagAsync("touch root/patched");
        await RunAsync(Node, Up);
        await Node.InsideAsync("shop_db", "test -e /patched");

        var server = await Node.Engine.ContainersAsync("shop_db");
        await MoveTagAsync($"""
            mkdir -p root/lib; cp -r {Trixie}/usr/lib/*-linux-gnu root/lib; cp -rL {Trixie}/lib64 root
            rm -r root/usr/lib/locale/*; localedef -i en_US -f UTF-8 root/usr/lib/locale/en_US.utf8
            """);
        Assert.Matches(Refusal, await FailsAsync(Node, Up));
        await RunAsync(Node, "sed -i 's/LANG:/CHANGED: yes, LANG:/' shop/compose.yaml");
        Assert.Matches(Refusal, await FailsAsync(Node, Up));
        Assert.Equal(server, await Node.Engine.ContainersAsync("shop_db"));
        Assert.Equal("2000\n", await SqlAsync(Found));

        await RunAsync(Node, $"swarmctl service stop shop_db; {Up}");
        await Node.InsideAsync("shop_db", "test -n \"$CHANGED\"");
        Assert.NotEqual("2000\n", await SqlAsync(Found));
        await Node.UntilPrintsAsync("swarmctl status", "collation version 2.36");
        await FailsAsync(Node, "swarmctl status");
        const string Commands = """.. | objects | select(.kind? == "collation-mismatch") | .remedies[0].commands[]""";
        await RunAsync(Node, $"(swarmctl status --output json || true) | jq -r '{Commands}' > remedy; sh -ex remedy");

        Assert.Equal("2000\n", await SqlAsync(Found));
        await SqlAsync("create database later");
        await Node.UntilPrintsAsync("swarmctl status > /dev/null && echo healthy", "healthy");
    }

    private async Task MoveTagAsync(string script)
    {
        await Node.WriteAsync("image/Dockerfile", "FROM postgres\nCOPY root /\n");
        await RunAsync(Node, $"cd image; {script}\ndocker build -qt postgres:15 .");
    }

    private Task<string> SqlAsync(string sql) =>
        Node.InsideAsync("shop_db", $"psql -qAt -U admin 'my shop' -c \"{sql}\"");
}
