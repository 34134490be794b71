using Microsoft.Extensions.DependencyInjection;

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

        await UseTheServicesRowAsync(application, swarm);

        await application.StopAsync(cancellationToken);
        await Leftovers.AreGoneAsync(swarm.StateDirectory);
    }

    private static async Task UseTheServicesRowAsync(DistributedApplication application, SwarmResource swarm)
    {
        const string Row = "swarm.demo";
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        timeout.CancelAfter(TimeSpan.FromMinutes(3));
        var stop = timeout.Token;
        var rows = application.ResourceNotifications;
        var shown = await rows.WaitForResourceAsync(Row, row => row.Snapshot.State?.Text == "Running", stop);
        Assert.Contains(shown.Snapshot.Urls, url => url.Url.Contains("//demo.localhost:", StringComparison.Ordinal));
        var model = application.Services.GetRequiredService<DistributedApplicationModel>();
        Assert.DoesNotContain(shown.Resource, model.Resources);

        var lines = application.Services.GetRequiredService<ResourceLoggerService>().WatchAsync(Row);
        Assert.True(await lines.SelectMany(batch => batch).AnyAsync(line => line.Content.Contains("demo.1 |"), stop));

        var six = new InteractionInput { Name = "replicas", InputType = InputType.Number, Value = "6" };
        var result = await application.ResourceCommands.ExecuteCommandAsync(Row, "scale", new([six]), stop);
        Assert.True(result.Success, result.Message);
        await rows.WaitForResourceAsync(Row, row => row.Snapshot.Properties.Any(p => p.Value is "6/6 ready"), stop);

        await CliWrap.Cli.Wrap(swarm.Swarmctl).WithArguments(["--socket", swarm.Socket, "service", "rm", "demo"])
            .ExecuteAsync(stop);
        await rows.WaitForResourceAsync(Row, row => row.Snapshot.IsHidden, stop);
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
