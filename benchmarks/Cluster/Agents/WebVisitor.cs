using System.Net;
using System.Net.WebSockets;
using SwarmOrleans.Benchmarks.ClusterLoad.Processes;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Benchmarks.ClusterLoad.Agents;

/// <summary>Somebody who has logged in to the web console of the first manager, with pages open as in a browser.</summary>
internal sealed class WebVisitor : IAsyncDisposable
{
    private readonly CookieContainer _cookies = new();
    private readonly Uri _console;
    private readonly List<OpenPage> _pages = [];

    private WebVisitor(Uri console) => _console = console;

    public static async Task<WebVisitor> LogInAsync(ManagerProcesses managers)
    {
        using var channel = managers.OpenSocket(0);
        var made = await new Access.AccessClient(channel).CreateAccessTokenAsync(new CreateAccessTokenRequest { Name = "load", Role = AccessRole.Operator });
        var visitor = new WebVisitor(new Uri($"http://{managers.Consoles[0]}"));
        using var browser = new HttpClient(new SocketsHttpHandler { CookieContainer = visitor._cookies });
        using var form = new FormUrlEncodedContent([new("token", made.Text)]);
        using var answer = await browser.PostAsync(new Uri(visitor._console, "/login"), form);
        answer.EnsureSuccessStatusCode();
        return visitor;
    }

    /// <summary>Opens a page, and waits until it shows something.</summary>
    public async Task<OpenPage> OpenAsync(string path)
    {
        var socket = new ClientWebSocket();
        socket.Options.Cookies = _cookies;
        socket.Options.SetRequestHeader("Origin", _console.GetLeftPart(UriPartial.Authority));
        await socket.ConnectAsync(new UriBuilder(_console) { Scheme = "ws", Path = $"/live{path}" }.Uri, CancellationToken.None);
        var page = new OpenPage(socket);
        _pages.Add(page);
        await page.ShowsAsync("<h1>");
        return page;
    }

    public async Task CloseAllAsync()
    {
        foreach (var page in _pages)
        {
            await page.DisposeAsync();
        }

        _pages.Clear();
    }

    public async ValueTask DisposeAsync() => await CloseAllAsync();
}
