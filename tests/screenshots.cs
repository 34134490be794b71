// Takes the manual's pictures of the dashboard with Debian's chromium, from an app host that runs:
//   dotnet run tests/screenshots.cs -- "http://localhost:15888/login?t=..." docs/pictures
#:property PublishAot=false
using System.Diagnostics;
using System.Net.Http.Json;
using System.Net.WebSockets;
using System.Text.Json;
using System.Text.Json.Nodes;

(string File, string Path, string Click)[] pages =
[
    ("dashboard.png", "/", ""),
    ("logs.png", "/structuredlogs", ""),
    ("traces.png", "/traces", ""),
    ("trace.png", "/traces", "CreateService"),
    ("metrics.png", "/metrics/resource/manager-1?meter=SwarmOrleans.Store&instrument=swarm.store.commit.duration", ""),
];

if (args.Length != 2)
{
    Console.Error.WriteLine("give the dashboard's address with its token, and a directory");
    return 1;
}

var (address, directory) = (new Uri(args[0]), Directory.CreateDirectory(args[1]).FullName);
var profile = Directory.CreateTempSubdirectory("screenshots-").FullName;
using var browser = Process.Start(new ProcessStartInfo(
    "chromium", ["--headless=new", "--no-sandbox", "--disable-gpu", "--hide-scrollbars", "--remote-debugging-port=0", $"--user-data-dir={profile}", "about:blank"])
{
    RedirectStandardError = true,
})!;
try
{
    string? line;
    do
    {
        line = await browser.StandardError.ReadLineAsync() ?? throw new InvalidOperationException("chromium ended");
    }
    while (!line.Contains("ws://", StringComparison.Ordinal));
    _ = browser.StandardError.ReadToEndAsync();

    using var http = new HttpClient();
    var port = new Uri(line[line.IndexOf("ws://", StringComparison.Ordinal)..]).Port;
    var targets = await http.GetFromJsonAsync<JsonArray>($"http://127.0.0.1:{port}/json");
    using var page = new ClientWebSocket();
    await page.ConnectAsync(new Uri(targets!.First(t => t!["type"]!.GetValue<string>() == "page")!["webSocketDebuggerUrl"]!.GetValue<string>()), default);

    await CallAsync(page, "Emulation.setDeviceMetricsOverride", new() { ["width"] = 1280, ["height"] = 640, ["deviceScaleFactor"] = 1, ["mobile"] = false });
    await ShowAsync(page, address, "");
    foreach (var (file, path, click) in pages)
    {
        await ShowAsync(page, new Uri(address, path), click);
        var shot = await CallAsync(page, "Page.captureScreenshot", new() { ["format"] = "png" });
        await File.WriteAllBytesAsync(Path.Combine(directory, file), Convert.FromBase64String(shot["data"]!.GetValue<string>()));
        Console.WriteLine(Path.Combine(directory, file));
    }

    return 0;
}
finally
{
    browser.Kill(entireProcessTree: true);
    await browser.WaitForExitAsync();
    Directory.Delete(profile, recursive: true);
}

// The page fills itself after it has loaded: it is done when its text no longer changes.
static async Task ShowAsync(ClientWebSocket page, Uri address, string click)
{
    await CallAsync(page, "Page.navigate", new() { ["url"] = address.ToString() });
    await SettleAsync(page);
    if (click.Length > 0)
    {
        await EvaluateAsync(page, $"[...document.querySelectorAll('*')].findLast(e => e.checkVisibility() && e.textContent.trim().endsWith('{click}'))?.click()");
        await SettleAsync(page);
    }
}

static async Task SettleAsync(ClientWebSocket page)
{
    var (last, same) = ("", 0);
    for (var i = 0; i < 60 && same < 3; i++)
    {
        await Task.Delay(1000);
        var text = await EvaluateAsync(page, "String(document.querySelectorAll('*').length)");
        same = text == last ? same + 1 : 0;
        last = text;
    }
}

static async Task<string> EvaluateAsync(ClientWebSocket page, string script) =>
    (await CallAsync(page, "Runtime.evaluate", new() { ["expression"] = script }))["result"]?["value"]?.ToString() ?? "";

static async Task<JsonObject> CallAsync(ClientWebSocket page, string method, JsonObject parameters)
{
    var id = Random.Shared.Next();
    await page.SendAsync(JsonSerializer.SerializeToUtf8Bytes(new JsonObject { ["id"] = id, ["method"] = method, ["params"] = parameters }), WebSocketMessageType.Text, true, default);
    while (true)
    {
        using var message = new MemoryStream();
        var part = new byte[1 << 16];
        ValueWebSocketReceiveResult received;
        do
        {
            received = await page.ReceiveAsync(part.AsMemory(), default);
            message.Write(part, 0, received.Count);
        }
        while (!received.EndOfMessage);

        var answer = JsonNode.Parse(message.ToArray())!.AsObject();
        if (answer["id"]?.GetValue<int>() == id)
        {
            return answer["result"]?.AsObject() ?? throw new InvalidOperationException($"{method}: {answer["error"]}");
        }
    }
}
