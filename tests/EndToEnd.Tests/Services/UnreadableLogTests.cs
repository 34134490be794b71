using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

[Trait(Tier.Trait, Tier.Extended)]
public sealed class UnreadableLogTests : LabTest
{
    [Fact]
    public async Task LogThatCannotBeRead_IsNotShownAsEmpty()
    {
        const string Logs = "swarmctl compose -p shop logs";
        await StartAsync(new LabOptions { Hosts = 1 });
        var host = Hosts[0];
        await host.WriteAsync("shop/compose.yaml", """
            services:
              web: {image: tiny, restart: always, command: sh -c 'echo hello; exec serve'}
              mute: {image: tiny, restart: always, logging: {driver: none}}
            """);
        await host.ShellAsync("cd shop; swarmctl compose up --pull never --no-push-local");
        Assert.Contains("does not support reading", await host.ShellAsync($"{Logs} mute"));

        await host.Engine.Process.StopAsync();
        Assert.Contains("its engine does not answer", await host.ShellFailsAsync($"{Logs} web"));
        Assert.Contains("hello", await host.ShellAsync($"{Logs} web --since 1h"));
        var follower = await host.StartAsync("follower", "sh", "-c", $"exec {Logs} web --follow");
        await Wait.UntilAsync("the follower is warned", () => follower.Log.Contains("engine is unreachable"));

        await host.Engine.StartAsync();
        await Wait.UntilAsync("it has both runs", () => follower.Log.AsSpan().Count("hello") == 2);
    }
}
