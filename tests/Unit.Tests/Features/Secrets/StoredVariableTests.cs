using System.Text;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Nodes;
using SwarmOrleans.Control.Secrets;
using SwarmOrleans.Daemon.RaftTool;
using SwarmOrleans.Tests.Unit.Control;
using SwarmOrleans.Tests.Unit.Releases;

namespace SwarmOrleans.Tests.Unit.ProjectVariables;

public sealed class StoredVariableTests : CheckoutTest
{
    private StackVariables? Row => View.Find<StackVariables>("shop");

    [Theory]
    [InlineData(Up)]
    [InlineData(Deploy)]
    [Covers("VAR-2")]
    public async Task StoredValue_WinsOverTheFile_AndReachesOnlyItsUsers(string up)
    {
        WriteProject("environment: {A: '$SHOP_A', B: '$SHOP_B', URL: '$SHOP_URL'}");
        Write(".env", "SHOP_A=laptop\nSHOP_B=same\nSHOP_URL=db://${SHOP_C:?}");
        await ComposeAsync("env set SHOP_A=prod SHOP_B=same SHOP_C=c SHOP_UNUSED=1");

        Assert.Contains("stored variables override .env: SHOP_A\n", await ComposeAsync(up));
        Assert.Equal("A=prod B=same URL=db://c", EnvironmentOf("web"));
        Assert.Equal("", EnvironmentOf("db"));
    }

    [Theory]
    [InlineData(Up)]
    [InlineData(Deploy)]
    public async Task EnvFile_IsTheSameWithAndWithoutTheFile(string up)
    {
        WriteProject("env_file: .env, environment: {OWN: service}");
        Assert.Contains(".env is missing", await ComposeAsync(up, succeeds: false));
        await ComposeAsync("env set PATH=/app B=$2 OWN=stored");
        await ComposeAsync(up);
        Write(".env", "B=laptop");

        Assert.Contains("Nothing has changed", await ComposeAsync(up));
        Assert.Equal("B=$2 OWN=service PATH=/app", EnvironmentOf("web"));
    }

    [Fact]
    public async Task ShellValue_ThatConflicts_NeedsTheFlag()
    {
        WriteProject("environment: [PATH]");
        await ComposeAsync("env set PATH=/stored");

        Assert.Matches("PATH.*--env-priority", await ComposeAsync(Up, succeeds: false));
        await ComposeAsync($"{Up} --env-priority stored");
        Assert.Equal("PATH=/stored", EnvironmentOf("web"));
        await ComposeAsync($"{Up} --env-priority shell");
        Assert.Equal($"PATH={Environment.GetEnvironmentVariable("PATH")}", EnvironmentOf("web"));
    }

    [Fact]
    public async Task StoredValues_DoNotConfigureTheClient()
    {
        WriteProject("profiles: [debug]");
        Assert.Contains("does not configure", await ComposeAsync("env set COMPOSE_PROFILES=debug COMPOSE_FILE=x"));

        Assert.Equal("db\n", await ComposeAsync("config --services"));
    }

    [Fact]
    [Covers("VAR-1")]
    public async Task Variables_OutliveDown_AndTheRowEndsWithTheLast()
    {
        WriteProject("environment: {KEY: '${SHOP_KEY:?}'}");
        await ComposeAsync("env set SHOP_KEY=sesame");
        await ComposeAsync(Up);
        await CtlAsync($"compose -p shop -f {PathOf("compose.yaml")} down");

        Assert.Contains("sesame", await ComposeAsync("config"));
        Assert.Contains("must be set", await ComposeAsync("config --no-stored-env", succeeds: false));
        Assert.DoesNotContain("sesame", await ComposeAsync("env ls") + await ComposeAsync("env ls --output json"));
        Assert.DoesNotContain("sesame", $"{Redaction.Of(Row!)}");
        Assert.Contains("Nothing has changed", await ComposeAsync("env set SHOP_KEY=sesame"));
        Assert.Contains("TYPO", await ComposeAsync("env rm SHOP_KEY TYPO", succeeds: false));
        await ComposeAsync("env rm SHOP_KEY");
        Assert.Null(Row);
    }

    [Theory]
    [InlineData("")]
    [InlineData(" a #b ${C} $$ \\$ \\n 'd' \"e\" \\")]
    [InlineData("a\\\nb\r\n\tü\u001b\n")]
    public async Task ShownValues_AreImportedUnchanged(string value)
    {
        var request = new UpdateVariablesRequest { Stack = "shop", Values = { ["KEY"] = value } };
        await new StoredVariables(Store, Swarm.Time).UpdateAsync(request, Stop);
        Write("saved", await ComposeAsync("env ls --show-values"));

        Assert.Contains("Nothing has changed", await ComposeAsync($"env import {PathOf("saved")}"));
    }

    [Fact]
    public async Task FileFromWindows_IsImported()
    {
        await File.WriteAllTextAsync(PathOf("saved"), "# keys\r\nexport A = ü \r\nB=${A}2", Encoding.Unicode, Stop);
        await ComposeAsync($"env import {PathOf("saved")}");

        Assert.Equal(["ü", "ü2"], Row!.Variables.Select(variable => variable.Value));
    }

    [Theory]
    [InlineData("", "has no line")]
    [InlineData("A=1\nB=pa$hunter2", "saved:2:1: ")]
    [InlineData("A=1\nB=$PATH", "the shell is not used")]
    [InlineData("A=1\nhunter2", "saved:2:1: ")]
    [InlineData("A=1\nB='hunter2", "unterminated")]
    [InlineData("A=1\nB=\"hunter2\\0000\"", "NUL")]
    public async Task InvalidFile_StoresNothing_AndShowsNoValue(string text, string error)
    {
        Write("saved", text);
        var output = await ComposeAsync($"env import {PathOf("saved")}", succeeds: false);

        Assert.Contains(error, output);
        Assert.DoesNotContain("hunter2", output);
        Assert.Null(Row);
    }

    [Theory]
    [InlineData(1001, 1)]
    [InlineData(2, 140_000)]
    public async Task TooMuch_IsRefused(int count, int length)
    {
        Write("saved", string.Concat(Enumerable.Range(0, count).Select(i => $"A{i}={new string('x', length)}\n")));

        Assert.Contains("the limits are", await ComposeAsync($"env import {PathOf("saved")}", succeeds: false));
    }

    [Fact]
    public async Task ClientThatHasNotReadThem_IsRefused()
    {
        WriteProject("environment: [SHOP_KEY]");
        await ComposeAsync("env set SHOP_KEY=sesame");
        await ComposeAsync(Up);

        var error = await Assert.ThrowsAsync<UseCaseException>(() => Swarm.StartAsync(ReleaseWorld.Spec("web", "x")));
        Assert.Contains("has not read: SHOP_KEY", error.Message);
    }

    [Fact]
    public async Task Deployer_ReadsItsOwnStack_AndWritesNothing()
    {
        await using var world = new DeployerWorld();
        await world.InitializeAsync();
        await DeployerWorld.RunAsync(world.Admin, "compose -p shop env set SHOP_KEY=sesame");

        Assert.Contains("sesame", await DeployerWorld.RunAsync(world.Grpc, "compose -p shop env ls --show-values"));
        foreach (var line in (string[])["bank env ls", "shop env set A=sesame", "shop env rm SHOP_KEY"])
        {
            Assert.Contains("denied", await DeployerWorld.RunAsync(world.Grpc, $"compose -p {line}", succeeds: false));
        }

        var audit = await DeployerWorld.RunAsync(world.Admin, "audit");
        Assert.Matches("UpdateVariables.*stack shop.*SHOP_KEY", audit);
        Assert.DoesNotContain("sesame", audit);
    }
}
