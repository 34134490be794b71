using PuppeteerSharp;

namespace SwarmOrleans.Tests.EndToEnd;

public sealed partial class ConsoleTests
{
    [Fact(Skip = ConsoleSwarm.BrowserIsMissing, SkipType = typeof(ConsoleSwarm), SkipUnless = nameof(ConsoleSwarm.HasBrowser))]
    public async Task Terminal_RunsAShell_FollowsTheWindow_AndEndsWithItsToken()
    {
        var token = (await console.Swarm.DoAsync("access", "create", "tess", "--role", "operator", "--exec")).Trim();
        await console.Swarm.UntilAsync("running", async () => (await console.Swarm.RunningAsync("web")).Exists(t => t.Node == "m1"));
        await using var visit = await console.LogInAsync("m1", token);
        await visit.Page.GoToAsync($"{console.AddressOf("m1")}/tasks/{(await console.Swarm.RunningAsync("web")).Find(t => t.Node == "m1").Id}");
        await visit.FollowAsync("Terminal");
        await visit.ShowsAsync("Connected.");

        await visit.Page.Keyboard.TypeAsync("seq 50000; echo \"<b>$((6*7))é\"\n");
        await visit.ShowsAsync("<b>42é");

        await visit.Page.Keyboard.TypeAsync("s=$(stty size); echo wide$?; while [ \"$(stty size)\" = \"$s\" ]; do sleep .1; done; exit 3\n");
        await visit.ShowsAsync("wide0");
        await visit.Page.SetViewportAsync(new ViewPortOptions { Width = 600, Height = 500 });
        await visit.ShowsAsync("The shell exited with status 3.");
        await visit.FitsOnAPhoneAsync();

        await visit.Page.ClickAsync("#terminal-connect");
        await visit.ShowsAsync("Connected.");
        await console.Swarm.DoAsync("access", "revoke", "tess");
        await visit.ShowsAsync("the login is no longer valid");
    }
}
