using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Admission;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Tests.Unit.Silo.LocalVolumes;

namespace SwarmOrleans.Tests.Unit.Silo.OffsiteBackups;

/// <summary>What the labels of presets and of own commands mean.</summary>
public sealed class DumpLabelTests
{
    private readonly ClaimWorld _world = new();

    [Theory]
    [InlineData("postgres", "data", "/var/lib/postgresql/data", "A=b")]
    [InlineData("Postgres", "data", "/var/lib/postgresql", "A=b")]
    [InlineData("postgres", "/shop/data", "/var/lib/postgresql/data/", "A=b")]
    [InlineData("postgres", "data", "/pg", "PGDATA=/pg/16")]
    [InlineData("mariadb", "data", "/var/lib/mysql", "A=b")]
    [InlineData("mysql", "data", "/var/lib/mysql", "A=b")]
    [InlineData("data=mariadb", "data", "/elsewhere", "A=b")]
    public async Task Preset_DumpsTheMountWithTheData_AndNoOther(string label, string source, string path, string env)
    {
        var spec = BoundProject.Spec("db", $"logs {source}", label);
        spec.Task.Container.Mounts[1].Target = path;
        spec.Task.Container.Env.Add(env);

        await _world.DeployAsync(spec);

        Assert.Equal(source, Dumped().Volume);
        Assert.Empty(Dumped().Exclusion);
        Assert.Empty(LabelWarnings.Of(_world.View, spec));
    }

    [Fact]
    public async Task Preset_QuotesPaths()
    {
        var spec = BoundProject.Spec("db", "data", "postgres");
        spec.Task.Container.Mounts[0].Target = "/it's $(x)";
        await _world.DeployAsync(spec);
        Assert.StartsWith(@"set -- dump '+/it'\''s $(x)'", Plan().Command);

        BackupCommand Plan() => BackupCommands.For(_world.View, [Dumped()], new BackupSettings(), _world.Now);
    }

    [Theory]
    [InlineData("postgres", BackupNames.SearchPathLabel, "public'); drop", "must be names of schemas")]
    [InlineData("mysql", BackupNames.SearchPathLabel, "public", "needs swarmorleans.backup=postgres")]
    [InlineData("postgres", BackupNames.FallbackLabel, "maybe", "must be true or false")]
    public void InvalidLabel_IsRefused(string preset, string label, string value, string rule)
    {
        var spec = BoundProject.Spec("db", "data", preset);
        spec.Annotations.Labels[label] = value;

        var error = Assert.Throws<UseCaseException>(() => BackupLabels.Validate(spec));

        Assert.StartsWith($"label {label}: {rule}", error.Message);
    }

    [Theory]
    [InlineData("", "A=b", "applies to none of its mounts")]
    [InlineData("data", "MARIADB_RANDOM_ROOT_PASSWORD=1", "logs in as root")]
    public void PresetThatCannotWork_IsWarnedOf(string mounts, string env, string warning)
    {
        var spec = BoundProject.Spec("db", mounts, "mariadb");
        spec.Task.Container.Env.Add(env);

        Assert.Contains(warning, Assert.Single(LabelWarnings.Of(_world.View, spec)));
    }

    [Theory]
    [InlineData("pg_dump | gzip", "unless the image has")]
    [InlineData("# it's all\npg_dump|gzip # that's it", "unless the image has")]
    [InlineData("echo \"$(pg_dump | gzip)\"", "unless the image has")]
    [InlineData("su - postgres -c 'pg_dump | gzip'", "a shell of its own")]
    [InlineData("/bin/bash -ec \"pg_dump | gzip\"", "a shell of its own")]
    [InlineData("bash -o pipefail -c 'pg_dump | gzip'", null)]
    [InlineData("pg_dump || exit 1", null)]
    [InlineData("pg_dump -t 'a|b' -T \"c|d\" -N e\\|f", null)]
    public void Pipeline_IsWarnedOf(string command, string? warning)
    {
        var spec = BoundProject.Spec("db", "data", "command");
        spec.Annotations.Labels[BackupNames.CommandLabel] = command;

        Assert.Matches(warning ?? "^$", string.Concat(LabelWarnings.Of(_world.View, spec)));
    }

    private BackupUnit Dumped() => BackupUnits.Of(_world.View).Single(unit => unit.Mode == BackupMode.Command);
}
