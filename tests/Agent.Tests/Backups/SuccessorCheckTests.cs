using SwarmOrleans.Agent.Backups;
using SwarmOrleans.Contracts;
using SwarmOrleans.Testing;

namespace SwarmOrleans.Tests.Unit.Agent;

public sealed class SuccessorCheckTests
{
    private const string Home = "/var/lib/postgresql";
    private const string Data = $"{Home}/data";
    private const string Upgrade = "swarmctl service upgrade-database db";
    private const string Plain = "[ -s $PGDATA/PG_VERSION ] || initdb\nexec \"$@\"\n";

    private IReadOnlyList<DatabaseCollation>? _databases;

    [Theory]
    [Covers("UPD-30")]
    [InlineData(15, 15, $"db:{Data}", "", "^$")]
    [InlineData(15, 17, $"db:{Data}", "", $"cannot open the data of version 15.*{Upgrade}")]
    [InlineData(15, 18, $"db:{Data}", "", $"would not find.*{Upgrade}")]
    [InlineData(15, 18, $"db:{Home}/", "", $"would not find.*{Upgrade}")]
    [InlineData(15, 18, $"db:{Data}", Data, $"cannot open.*{Upgrade}")]
    [InlineData(15, 18, $"db:{Home}", Data, $"would not find.*{Upgrade}")]
    [InlineData(15, 18, $"db:{Data}", $"{Data}/new", "^$")]
    [InlineData(15, 18, $"db:{Home}", $"{Home}/18/docker", Upgrade)]
    [InlineData(15, 18, $"new:{Home}", "", "^$")]
    [InlineData(15, 18, $"new:{Home} db:/old", "", "^$")]
    [InlineData(18, 19, $"db:{Home}", "", Upgrade)]
    [InlineData(18, 18, $"db:{Data}", "", $"keep the mount at {Home}$")]
    [InlineData(18, 18, "db:/pg", "/pg/18/docker", "^$")]
    [InlineData(18, 15, $"db:{Data}", "", "backup undo")]
    [InlineData(18, 15, $"db:{Home}", $"{Home}/old", "backup undo")]
    public async Task Successor_IsRefused_IfItMountsTheDataButCannotUseIt(
        uint running, uint next, string mounts, string variable, string refusal)
    {
        var spec = SpecOf(mounts);
        var image = ImageOf(next);
        if (variable.Length > 0)
        {
            spec.Env.Add($"PGDATA={variable}");
            image = image with { Data = variable };
        }

        Assert.Matches(refusal, await CheckAsync(spec, image, running) ?? "");
    }

    [Fact]
    public async Task Successor_IsAccepted_IfItMayUpgrade_OrFindsDataOfItsOwn()
    {
        Assert.Null(await CheckAsync(SpecOf($"db:{Data}"), ImageOf(17) with { StartsPlainly = false }, 15));
        Assert.Null(await CheckAsync(SpecOf($"db:{Home}"), ImageOf(19), 18, 19));
    }

    [Theory]
    [Covers("BAK-111")]
    [InlineData("postgres:15@new", "glibc 2.41", "2.36", "2.41 instead of glibc 2.36.*15-bookworm.*service stop db")]
    [InlineData("postgres:15", "musl", "2.36", "musl instead of")]
    [InlineData("postgres:15@new", "glibc 2.41", "silent", "keeps its image")]
    [InlineData("postgres:15@new", "glibc 2.41", "none", "^$")]
    [InlineData("postgres:15@new", "glibc 2.31", "2.31", "^$")]
    [InlineData("postgres:15@new", "glibc 2.36", "silent", "^$")]
    [InlineData("postgres:15@new", "", "2.36", "^$")]
    [InlineData("postgres:15-trixie@new", "glibc 2.41", "2.36", "^postgres:15-trixie has glibc 2.41 instead of")]
    [InlineData("postgres:15-alpine@new", "musl", "2.36", "^postgres:15-alpine has musl instead of")]
    [InlineData("postgres:15-trixie@new", "glibc 2.41", "none", "^$")]
    [InlineData("postgres:15.9-bookworm@new", "glibc 2.36", "2.36", "^$")]
    public async Task AnyTag_IsRefused_IfIndexesDependOnTheLibraryThatItChanges(
        string name, string library, string recorded, string refusal)
    {
        var spec = SpecOf($"db:{Data}");
        spec.Image = name;
        _databases = recorded switch
        {
            "silent" => null,
            "none" => [],
            _ => [new DatabaseCollation { RecordedVersion = recorded }],
        };
        var image = ImageOf(15) with { Library = library };

        Assert.Matches(refusal, await CheckAsync(spec, image, 15) ?? "");
        Assert.Matches(refusal, await CheckAsync(spec, image with { StartsPlainly = false }, 15) ?? "");
    }

    [Theory]
    [InlineData(Plain, true)]
    [InlineData($"# without pg_upgrade\n\tcat >&2 <<-EOE\n\t\tuse pg_upgrade\n\tEOE\n{Plain}", true)]
    [InlineData($"/old/bin/pg_upgrade --link\n{Plain}", false)]
    [InlineData($"su postgres <<EOF\npg_upgrade\nEOF\n{Plain}", false)]
    [InlineData("[ -f $PGDATA/PG_VERSION ]\n/usr/local/bin/other-entrypoint.sh \"$@\"", false)]
    public void EntryPoint_OnlyInitializes_UnlessItsCodeMayConvert(string script, bool expected) =>
        Assert.Equal(expected, PostgresImage.OnlyInitializes(script));

    [Theory]
    [InlineData(17, Data, Data)]
    [InlineData(18, Data, Home)]
    [InlineData(18, Home, Home)]
    [InlineData(17, Home, Data)]
    public void Upgrade_MovesTheMount_OnlyIfItWouldLackTheData(uint major, string asked, string chosen)
    {
        var plan = new DatabaseUpgrade { MountSource = "db", Former = new() { Major = 15 }, Next = new() };

        UpgradeLayout.Fit(new UpgradeCommand { Plan = plan, Next = SpecOf($"db:{asked}") }, ImageOf(major));

        Assert.Equal(chosen, plan.Next.MountTarget);
    }

    private static PostgresImage ImageOf(uint major) => major < 18
        ? new PostgresImage(major, Data, [Data]) { StartsPlainly = true }
        : new PostgresImage(major, $"{Home}/{major}/docker", [Home]) { StartsPlainly = true };

    private static ContainerSpec SpecOf(string mounts) => new()
    {
        Mounts = { mounts.Split(' ').Select(m => new Mount { Source = m.Split(':')[0], Target = m.Split(':')[1] }) },
    };

    // The first of the versions that have data is the running one.
    private async Task<string?> CheckAsync(ContainerSpec next, PostgresImage image, params uint[] versions)
    {
        var running = ImageOf(versions[0]) with { Library = "glibc 2.36", Release = "bookworm" };
        var files = versions.ToDictionary(major => $"{ImageOf(major).Data}/PG_VERSION", major => $"{major}\n");
        var task = new SwarmTask
        {
            ServiceAnnotations = new Annotations { Name = "db" },
            Spec = new TaskSpec { Container = SpecOf($"db:{running.Volumes[0]}") },
        };
        task.Spec.Container.Image = "postgres:15@old";
        var library = new LibraryCheck(
            task, () => Task.FromResult<PostgresImage?>(running), () => Task.FromResult(_databases));
        var check = new SuccessorCheck(task, running.Data, p => Task.FromResult(files.GetValueOrDefault(p)), library);
        var refusal = await check.FindRefusalAsync(next, () => Task.FromResult<PostgresImage?>(image));
        return refusal?.Reason;
    }
}
