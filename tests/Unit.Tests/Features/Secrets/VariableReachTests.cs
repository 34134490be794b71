using SwarmOrleans.Contracts;

namespace SwarmOrleans.Tests.Unit.ProjectVariables;

/// <summary>Stored variables that refer to others, or that reach no service.</summary>
public sealed class VariableReachTests : CheckoutTest
{
    [Fact]
    [Covers("VAR-5")]
    public async Task ImportedReference_FollowsTheStoredValue_AndOutlivesIt()
    {
        WriteProject("environment: {URL: '$SHOP_URL'}");
        Write("saved", "SHOP_PW=old\nSHOP_URL=pg://u:${SHOP_PW}@db\nSHOP_TEXT='${SHOP_PW}'");
        await ComposeAsync($"env import {PathOf("saved")}");

        Assert.Contains("Changed SHOP_URL", await ComposeAsync("env set SHOP_PW=n$ew"));
        await ComposeAsync(Up);

        Assert.Equal("URL=pg://u:n$ew@db", EnvironmentOf("web"));
        Assert.Equal(["n$ew", "${SHOP_PW}", "pg://u:n$ew@db"], StoredValues());
        Assert.Contains("SHOP_URL referred to SHOP_PW", await ComposeAsync("env rm SHOP_PW"));
        Assert.Equal(["${SHOP_PW}", "pg://u:n$ew@db"], StoredValues());
    }

    [Fact]
    [Covers("VAR-6")]
    public async Task VariableThatReachesNoService_IsNamed()
    {
        WriteProject("env_file: prod.env, environment: {A: '$SHOP_A'}");
        Write("prod.env", "SHOP_KEY=file");

        var stored = await ComposeAsync("env set SHOP_KEY=stored SHOP_TYPO=1");
        await ComposeAsync("env set SHOP_A=1");
        var deployed = await ComposeAsync(Up);

        Assert.DoesNotContain("This applies", stored);
        foreach (var output in (string[])[stored, deployed])
        {
            Assert.Matches("the stored SHOP_KEY does not replace the value in .*prod.env", output);
            Assert.Contains("stored variables that reach no service: SHOP_TYPO\n", output);
        }
    }

    [Theory]
    [InlineData("secrets: [key]", "secrets: {key: {environment: SHOP_KEY}}")]
    [InlineData("profiles: [tools], env_file: .env", "")]
    [InlineData("env_file: prod.env, environment: {A: '$SHOP_KEY'}", "")]
    public async Task VariableThatArrivesOtherwise_IsNotNamed(string keys, string rest)
    {
        WriteProject(keys, rest);
        Write("prod.env", "SHOP_KEY=1");
        Assert.DoesNotContain("Warning", await ComposeAsync("env set SHOP_KEY=1"));
    }

    [Fact]
    public async Task ReferenceToAReplacedLine_IsWarnedOf()
    {
        Write("saved", "PW=dev\nURL=${PW}\nPW=prod");
        Assert.Contains("URL: stored with a value that a later", await ComposeAsync($"env import {PathOf("saved")}"));
    }

    [Fact]
    public async Task RemovedVariable_ThatTheCheckoutHas_IsWarnedOf()
    {
        WriteProject("environment: {A: '$SHOP_A'}");
        Write(".env", "SHOP_A=laptop");
        await ComposeAsync("env set SHOP_A=prod");
        await ComposeAsync(Up);
        await ComposeAsync("env rm SHOP_A");
        Assert.Contains("own values are deployed: SHOP_A", await ComposeAsync(Up));
    }

    private IEnumerable<string> StoredValues() => View.Find<StackVariables>("shop")!.Variables.Select(v => v.Value);
}
