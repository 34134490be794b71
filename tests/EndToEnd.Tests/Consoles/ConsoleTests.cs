using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>The web console as its users see it.</summary>
public sealed partial class ConsoleTests(ConsoleSwarm console) : IClassFixture<ConsoleSwarm>
{
    [Fact(Skip = ConsoleSwarm.BrowserIsMissing, SkipType = typeof(ConsoleSwarm), SkipUnless = nameof(ConsoleSwarm.HasBrowser))]
    public async Task WrongToken_LetsNobodyIn_AndTheRightOneDoes()
    {
        var token = await console.TokenAsync("ben");
        await using var visit = await console.OpenAsync("m1");
        await visit.Page.TypeAsync("#token", "SWMWEB-1-wrong");
        await visit.PressAsync("Log in");
        await visit.ShowsAsync("This token is unknown");

        await visit.Page.TypeAsync("#token", token);
        await visit.PressAsync("Log in");
        await visit.ShowsAsync("ben");
        await visit.ShowsAsync("Nodes");

        // What is open under a token ends with it.
        await console.Swarm.DoAsync("access", "revoke", "ben");
        await visit.ShowsAsync("Access token");
    }

    [Fact(Skip = ConsoleSwarm.BrowserIsMissing, SkipType = typeof(ConsoleSwarm), SkipUnless = nameof(ConsoleSwarm.HasBrowser))]
    public async Task EachPage_ShowsWhatItIsFor_AndTextOfUsersAsText()
    {
        await using var visit = await console.LogInAsync("m1");
        Assert.Equal($"{console.AddressOf("m1")}/", visit.Page.Url);
        await visit.ShowsAsync("0/2");
        await visit.ShowsAsync("4/4");
        await visit.ShowsAsync("3/3");
        await visit.FitsOnAPhoneAsync();

        // A change is seen without loading anything again.
        await visit.Page.EvaluateExpressionAsync("document.stays = true");
        await console.CreateAsync("late", 1, "sleep", "10000");
        await visit.ShowsAsync("late");
        Assert.True(await visit.Page.EvaluateExpressionAsync<bool>("document.stays"));

        // Why a task waits, filter by filter.
        await visit.FollowAsync("trainer");
        await visit.ShowsAsync("Waiting for");
        await visit.FollowAsync("Settings");
        await visit.ShowsAsync(ConsoleSwarm.Markup);
        await visit.FollowAsync("Overview");
        await visit.FollowAsync("2 tasks");
        await visit.ShowsAsync("node.labels.gpu == yes");
        await visit.FitsOnAPhoneAsync();

        await visit.FollowAsync("Swarm");
        await visit.FollowAsync("store");
        await visit.FitsOnAPhoneAsync();
        await visit.FollowAsync("web");
        await visit.ShowsAsync("Service events");
        await visit.FollowAsync("Charts");
        await visit.ChartsAsync("Memory [0-9.]+ MiB");
        await visit.FollowAsync("Logs");
        await visit.ShowsAsync(ConsoleSwarm.LogLine);
        await visit.ShowsLogInTimeOrderAsync(tasks: 4);
        await visit.Page.TypeAsync(".log input", "boots");
        await visit.ShowsAsync("No line has matched");
        await visit.FitsOnAPhoneAsync();
        Assert.Equal("web · SwarmOrleans", await visit.Page.GetTitleAsync());

        await visit.Page.TypeAsync("[type=search]", "WEB.2");
        await Task.WhenAll(visit.Page.WaitForNavigationAsync(), visit.Page.Keyboard.PressAsync("Enter"));
        await visit.FitsOnAPhoneAsync();
        await visit.FollowAsync("web.2");
        await visit.ChartsAsync("Memory [0-9.]+ MiB");

        // What the machine uses is asked of its agent.
        await visit.FollowAsync("Swarm");
        await visit.FollowAsync("m1");
        await visit.ShowsAsync("in use");
        await visit.ChartsAsync("CPU [0-9.]+%");
        await visit.FitsOnAPhoneAsync();

        await visit.FollowAsync("Routes");
        await visit.ShowsAsync("The ingress proxy is off");
        await visit.FitsOnAPhoneAsync();
        await visit.FollowAsync("Volumes");
        await visit.ShowsAsync("Local volumes");
        await visit.FitsOnAPhoneAsync();
        await visit.FollowAsync("Secrets and configs");
        await visit.ShowsAsync("db-password");
        await visit.FitsOnAPhoneAsync();
        await visit.FollowAsync("Events");
        await visit.ShowsAsync("Service late was created");
        await visit.FitsOnAPhoneAsync();

        // Last, because the managers list a service only after it has been down for a while.
        await visit.FollowAsync("Swarm");
        await visit.FollowAsync("service trainer");
        await visit.ShowsAsync("critical");
    }

    [Fact(Skip = ConsoleSwarm.BrowserIsMissing, SkipType = typeof(ConsoleSwarm), SkipUnless = nameof(ConsoleSwarm.HasBrowser))]
    public async Task EachAct_ShowsItsPlan_ThenIsDone()
    {
        await console.CreateAsync("shop", 2, "sleep", "10000");
        await using var visit = await console.LogInAsync("m1");
        await visit.FollowAsync("shop");

        // A plan counts the tasks that there are when it is asked for.
        await visit.ShowsAsync("2 of 2 running");
        await visit.Page.EvaluateExpressionAsync("document.querySelector('.acts input[type=number]').value = 3");
        await ActAsync(visit, () => visit.PressAsync("Scale…"), "1 task would start, 0 stop, 2 stay", "3 of 3 running");
        await visit.FollowAsync("Settings");
        await visit.Page.EvaluateExpressionAsync("document.querySelector('.acts .long input[name=to]').value = 'registry.example/shop:1.5'");
        await ActAsync(visit, () => visit.PressAsync("Update…"), "3 tasks would start, 3 stop, 0 stay", "registry.example/shop:1.5");
        await ActAsync(visit, () => visit.FollowAsync("Roll back…"), "Roll shop back", "ana at the web console: roll shop back: done");
        await ActAsync(visit, () => visit.FollowAsync("Restart…"), "3 tasks would start, 3 stop, 0 stay", "ana at the web console: restart the tasks of shop: done");
        await visit.FollowAsync("Settings");
        await ActAsync(visit, () => visit.FollowAsync("Remove…"), "0 tasks would start, 3 stop, 0 stay", "Nodes");
        await visit.HidesAsync("shop");

        await visit.FollowAsync("m2");
        await ActAsync(visit, () => visit.FollowAsync("Drain…"), "Drain m2", "drained");
        await ActAsync(visit, () => visit.FollowAsync("Activate…"), "Activate m2", "Drain…");
        Assert.Contains("ana at the web console: drain m2: done", console.Swarm["m1"].Log, StringComparison.Ordinal);
    }

    [Fact(Skip = ConsoleSwarm.BrowserIsMissing, SkipType = typeof(ConsoleSwarm), SkipUnless = nameof(ConsoleSwarm.HasBrowser))]
    public async Task OtherSites_CanDoNothing_ThroughTheBrowserOfAVisitor()
    {
        await using var visit = await console.LogInAsync("m1");
        await visit.FollowAsync("api");
        var (address, path) = (console.AddressOf("m1"), visit.Path);

        // On this machine too: to a browser both are one site, and it sends the visitor's cookie along.
        await using var site = await ForeignSite.StartAsync($"""
            <form method="post" action="{address}{path}/change"><input name="act" value="remove"><input name="version" value="0"><button>Win a prize</button></form>
            <script>
              const live = new WebSocket("{address.Replace("http", "ws", StringComparison.Ordinal)}/live/");
              live.onopen = () => document.title = "open";
              live.onerror = () => document.title = "refused";
            </script>
            """);
        await visit.Page.GoToAsync(site.Address);
        await visit.Page.WaitForFunctionAsync("() => document.title");
        Assert.Equal("refused", await visit.Page.GetTitleAsync());
        await visit.PressAsync("Win a prize");
        await visit.ShowsAsync("Cross-origin requests are not allowed.");

        // A name of another site that leads to this machine.
        await visit.Page.GoToAsync(address.Replace("127.0.0.1", ConsoleSwarm.ForeignName, StringComparison.Ordinal));
        await visit.ShowsAsync("Unknown host name for this console.");

        await visit.Page.GoToAsync(address + path);
        await visit.ShowsAsync("3 of 3 running");
    }

    [Fact(Skip = ConsoleSwarm.BrowserIsMissing, SkipType = typeof(ConsoleSwarm), SkipUnless = nameof(ConsoleSwarm.HasBrowser))]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task ManagerDies_AndThePageTurnsToAnother_WithoutANewLogin()
    {
        await using var visit = await console.LogInAsync("m3");
        await visit.FollowAsync("api");
        await visit.ShowsAsync("Service events");
        var path = visit.Path;

        // The page learns of the other managers from its WebSocket.
        await visit.Page.WaitForSelectorAsync("#connection[data-managers='3']");
        await console.Swarm.KillAsync("m3");
        await visit.Page.WaitForFunctionAsync(
            "own => location.origin !== own && document.querySelector('.visitor')", new PuppeteerSharp.WaitForFunctionOptions { Timeout = 60_000 }, console.AddressOf("m3"));

        Assert.Equal(path, visit.Path);
        await visit.ShowsAsync("Service events");
    }

    private static async Task ActAsync(Visit visit, Func<Task> ask, string plan, string result)
    {
        await ask();
        await visit.ShowsAsync(plan);
        await visit.PressAsync("Apply");
        await visit.ShowsAsync(result);
    }
}
