using System.Diagnostics;
using SwarmOrleans.Testing;

namespace SwarmOrleans.Tests.Unit.House;

/// <summary>tests/run-extended, in a repository of its own whose checks take no time.</summary>
public sealed class ExtendedRunnerTests : IAsyncLifetime
{
    private const string Run = "tests/run-extended --no-build";
    private const string Table = "tests/extended/checks.txt";

    private readonly DirectoryInfo _tree = Directory.CreateTempSubdirectory("extended-");

    public async ValueTask InitializeAsync()
    {
        Assert.SkipUnless(await ShellAsync("command -v git") != "", "needs git");
        await ShellAsync($$"""
            mkdir -p tests/extended
            cp "$1/tests/run-extended" tests
            cp "$1"/tests/extended/*.sh tests/extended
            echo artifacts > .gitignore
            echo '{ "sdk": { "version": "11.0.100" } }' > global.json
            echo 'echo 0.5.0+0123456789' > swarmd
            chmod +x swarmd
            git init -q
            git add .
            for year in 2020 2021; do
              GIT_COMMITTER_DATE=$year-01-01T00:00Z git -c user.name=a -c user.email=a@b commit --allow-empty -qm $year
            done
            cat > {{Table}} << END
            recent | data  |  20 | $(git rev-parse --short HEAD)  | shared | sh | true
            long   | data  | 100 | $(git rev-parse --short HEAD~) | shared | sh | true
            old    | data  |  30 | $(git rev-parse --short HEAD~) | shared | sh | true
            broken | other |   - | - | shared | sh           | false
            absent | other |   - | - | shared | no-such-tool | true
            END
            """);
    }

    public ValueTask DisposeAsync()
    {
        _tree.Delete(recursive: true);
        return ValueTask.CompletedTask;
    }

    [Theory]
    [InlineData("--area other broken", "broken absent")]
    [InlineData("--stalest 1", "old recent")]
    [InlineData("--stalest 12", "broken long recent")]
    [InlineData("--stalest 60 --area data", "long old recent")]
    public async Task Flags_SelectChecks(string flags, string expected) =>
        Assert.Equal(expected, await ShellAsync($"{Run} --list {flags} | xargs"));

    [Theory]
    [InlineData("", 0)]
    [InlineData("broken", 1)]
    [InlineData("absent", 1)]
    public async Task OnlyAPass_IsRecorded(string other, int status)
    {
        Assert.EndsWith($"status {status}", await ShellAsync($"{Run} old {other}; echo status $?"));
        Assert.Matches(@"^old +\| data +\| +\d+ \| 01234567 \| shared \| sh \| true$", await RecordedAsync());
    }

    [Fact]
    public async Task PassOfUncommittedCode_IsNotRecorded()
    {
        Assert.Contains("uncommitted changes", await ShellAsync($"touch new; {Run} old"));
        Assert.Empty(await RecordedAsync());
    }

    [Theory]
    [InlineData("", "4 of 5 extended checks have no pass on .NET 11 since v1: long old broken absent\nstatus 1")]
    [InlineData("recent", "status 0")]
    public async Task Release_NeedsPassesSinceThePreviousTag(string names, string expected)
    {
        await ShellAsync("git tag v1 HEAD~; git tag v2 HEAD");
        Assert.Equal(expected, await ShellAsync($"{Run} --unproven {names}; echo status $?"));
    }

    [Fact]
    public async Task PassOnAnotherBranch_DoesNotCountForARelease()
    {
        await ShellAsync("git tag v1 HEAD~; git -c user.name=a -c user.email=a@b commit --amend --allow-empty -qm new");
        Assert.EndsWith("since v1: recent", await ShellAsync($"{Run} --unproven recent"));
    }

    [Theory]
    [InlineData("11.0.200", "status 0")]
    [InlineData("12.0.100", "1 of 1 extended checks have no pass on .NET 12 since v1: recent\nstatus 1")]
    public async Task PassOnAnEarlierMajorDotNet_DoesNotCountForARelease(string sdk, string expected)
    {
        await ShellAsync($"""
            git tag v1 HEAD~
            sed -i s/11.0.100/{sdk}/ global.json
            git -c user.name=a -c user.email=a@b commit -qam sdk
            """);

        Assert.Equal(expected, await ShellAsync($"{Run} --unproven recent; echo status $?"));
    }

    [Fact]
    public async Task CheckForAnotherMachine_RunsOnlyByName_AndHoldsUpNoRelease()
    {
        await ShellAsync($"git tag v1 HEAD~; echo 'far | far | - | - | needs a GPU | sh | true' >> {Table}");

        Assert.DoesNotContain("far", await ShellAsync($"{Run} --list"));
        Assert.EndsWith("1 passed, 0 failed, 0 skipped", await ShellAsync($"{Run} far"));
        Assert.Equal(
            "far has no pass on .NET 11 since v1, and needs a GPU\nstatus 0",
            await ShellAsync($"{Run} --unproven far; echo status $?"));
    }

    [Fact]
    public async Task Jobs_RunChecksThatCanShareTheMachineAtOnce()
    {
        // Each check ends only once the other has started.
        await ShellAsync($"""
            echo 'touch $1; until [ -e $2 ]; do sleep 0.1; done' > meet
            echo 'one | pair | - | - | shared | sh | timeout 60 sh meet one two' >> {Table}
            echo 'two | pair | - | - | cpu    | sh | timeout 60 sh meet two one' >> {Table}
            """);

        Assert.EndsWith("2 passed, 0 failed, 0 skipped", await ShellAsync($"{Run} --jobs 2 --area pair"));
    }

    [Theory]
    [InlineData("idle", "shared", 2)]
    [InlineData("idle", "idle", 2)]
    [InlineData("cpu", "cpu", 2)]
    [InlineData("shared", "shared", 1)]
    public async Task Jobs_KeepOtherChecksApart(string first, string second, int jobs)
    {
        await ShellAsync($"""
            echo 'mkdir taken && sleep 0.5 && rmdir taken' > take
            echo 'one | pair | - | - | {first}  | sh | sh take' >> {Table}
            echo 'two | pair | - | - | {second} | sh | sh take' >> {Table}
            """);

        Assert.EndsWith("2 passed, 0 failed, 0 skipped", await ShellAsync($"{Run} --jobs {jobs} --area pair"));
    }

    [Fact]
    public async Task Jobs_StartTheLongestCheckFirst_AndThoseThatRunAloneLast()
    {
        await ShellAsync($"echo 'alone | data | 900 | - | idle | sh | true' >> {Table}");

        var order = await ShellAsync($"{Run} --jobs 2 --area data --list");

        Assert.Equal("long\nold\nrecent\nalone", order);
    }

    [Fact]
    public async Task Jobs_ReportEachChecksOwnResult()
    {
        var output = await ShellAsync($"{Run} --jobs 5; echo status $?");

        Assert.Matches("FAILED +broken", output);
        Assert.Matches("skipped +absent", output);
        Assert.EndsWith("3 passed, 1 failed, 1 skipped\nstatus 1", output);
    }

    private Task<string> RecordedAsync() => ShellAsync($"grep 01234567 {Table}");

    private async Task<string> ShellAsync(string script)
    {
        var start = new ProcessStartInfo("/bin/sh", ["-c", script, "sh", RepositoryRoot.Path])
        {
            WorkingDirectory = _tree.FullName,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        start.Environment["TEST_SWARMD"] = "./swarmd";
        start.Environment["GIT_CONFIG_GLOBAL"] = "/dev/null";
        var result = await Process.RunAndCaptureTextAsync(start, TestContext.Current.CancellationToken);
        return result.StandardOutput.Trim();
    }
}
