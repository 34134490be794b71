namespace SwarmOrleans.Tests.AppHost;

/// <summary>The app host as Aspire sees it: resources that become healthy, and commands that work.</summary>
public sealed class LocalSwarmTests
{
    [Fact]
    public async Task Leader_IsKilled_TheServiceIsServedFurther_AndNothingIsLeft()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        var builder = await DistributedApplicationTestingBuilder.CreateAsync<Projects.AppHost>(
            ["--managers=3", "--workers", "1", "--executor", "process", "--port", "14242"], cancellationToken);
        await using var application = await builder.BuildAsync(cancellationToken);
        await application.StartAsync(cancellationToken);
        await application.ResourceNotifications.WaitForResourceHealthyAsync("swarm", cancellationToken);
        var swarm = builder.Resources.OfType<SwarmResource>().Single();

        Assert.Contains("with 3 tasks at http://demo.localhost:", (await DoAsync(application, "run-demo")).Message, StringComparison.Ordinal);
        Assert.Contains("was killed", (await DoAsync(application, "kill-leader")).Message, StringComparison.Ordinal);

        // The swarm's socket leads to another manager, and that one takes writes.
        var scaled = new InteractionInputCollection(
        [
            new InteractionInput { Name = "service", InputType = InputType.Text, Value = "demo" },
            new InteractionInput { Name = "replicas", InputType = InputType.Number, Value = "5" },
        ]);
        await UntilAsync(async () => (await application.ResourceCommands.ExecuteCommandAsync(swarm, "scale", scaled, cancellationToken)).Success);
        await UntilAsync(async () => (await DoAsync(application, "show-services")).Data?.Value.Contains("5/5", StringComparison.Ordinal) == true);

        await application.StopAsync(cancellationToken);
        await Leftovers.AreGoneAsync(swarm.StateDirectory);
    }

    private static async Task<ExecuteCommandResult> DoAsync(DistributedApplication application, string command)
    {
        var result = await application.ResourceCommands.ExecuteCommandAsync("swarm", command, TestContext.Current.CancellationToken);
        Assert.True(result.Success, $"{command}: {result.Message}");
        return result;
    }

    private static async Task UntilAsync(Func<Task<bool>> condition)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        timeout.CancelAfter(TimeSpan.FromSeconds(60));
        while (!await condition())
        {
            await Task.Delay(200, timeout.Token);
        }
    }
}
