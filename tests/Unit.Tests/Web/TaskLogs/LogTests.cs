using System.Net;
using System.Net.WebSockets;
using System.Text;
using Grpc.Core;
using SwarmOrleans.Contracts;
using SwarmOrleans.Tests.Unit.Control;
using SwarmOrleans.Web.TaskLogs;

namespace SwarmOrleans.Tests.Unit.Web.TaskLogs;

public sealed class LogTests : ConsoleWorld
{
    [Fact]
    public async Task Download_IsATextFile_InTimeOrderAcrossTasks()
    {
        var path = await LogAsync();
        var (browser, _) = await LogInAsync(role: AccessRole.ReadOnly);

        using var file = await browser.GetAsync(new Uri($"{path}/download", UriKind.Relative), Stop);

        Assert.Equal("text/plain", file.Content.Headers.ContentType!.MediaType);
        var disposition = $"{file.Content.Headers.ContentDisposition}";
        Assert.StartsWith("attachment; filename=web.log", disposition, StringComparison.Ordinal);
        Assert.Equal(
            """
            1970-01-01T00:00:01.0000000Z web.1 first
            1970-01-01T00:00:02.0000000Z web.2 <b>Error</b>
            1970-01-01T00:00:03.0000000Z web.1 an error
            1970-01-01T00:00:03.0000000Z web.1 at the same time

            """,
            await file.Content.ReadAsStringAsync(Stop));
    }

    [Fact]
    public async Task Search_FiltersTheDownload_AndTheLiveLog()
    {
        var path = await LogAsync();
        Logs.Add("t1", 4, $"error {new string('x', 5000)}");
        var (browser, cookies) = await LogInAsync();
        using var socket = new ClientWebSocket();
        socket.Options.Cookies = cookies;
        await socket.ConnectAsync(new Uri($"ws://{Address.Authority}{path}?q=ERROR"), Stop);
        await using var message = WebSocketStream.CreateReadableMessageStream(socket);
        using var reader = new StreamReader(message, Encoding.UTF8);

        var live = await reader.ReadToEndAsync(Stop);
        var file = await PageAsync(browser, $"{path}/download?q=ERROR");

        Assert.Matches("an error.*<b>Error</b>.*error x{3994}…", live);
        Assert.Matches("(?s)<b>Error</b>.*an error.*error x{5000}", file);
        Assert.DoesNotMatch("first|same time", live + file);
    }

    [Fact]
    public async Task Download_SaysWhatIsMissing()
    {
        var path = await LogAsync();
        for (var line = 0; line < LogLine.Depth; line++)
        {
            Logs.Add("t2", 10, new string('x', 1000));
        }

        Logs.Failure = new Status(StatusCode.Unknown, "node n2 is not available");

        var file = await PageAsync((await LogInAsync()).Browser, $"{path}/download");

        Assert.Matches(@"^# node n2 is not available\n# Only the last 10000 .*\n# \d+ older lines are left out", file);
        Assert.InRange(file.Length, 4 << 20, 8 << 20);
    }

    [Fact]
    public async Task Download_ThatIsDenied_HasNoFile()
    {
        var path = await LogAsync();
        Logs.Failure = new Status(StatusCode.PermissionDenied, "not yours");
        var (browser, _) = await LogInAsync();

        using var denied = await browser.GetAsync(new Uri($"{path}/download", UriKind.Relative), Stop);

        Assert.Equal(HttpStatusCode.Forbidden, denied.StatusCode);
        Assert.Equal("not yours", await denied.Content.ReadAsStringAsync(Stop));
    }

    [Fact]
    public void LinesThatDoNotFit_AreTheOldest_AndLeaveNoGap()
    {
        var lines = new NewestLines(maxCharacters: 1000);
        lines.Add(new LogLine("a", "3", new string('x', 600), IsError: false));
        lines.Add(new LogLine("a", "2", new string('x', 600), IsError: false));
        lines.Add(new LogLine("b", "1", "fits", IsError: false));
        lines.Add(new LogLine("b", "4", "fits", IsError: false));

        Assert.Equal(["3", "4"], lines.Drain().Select(line => line.At));
        Assert.Equal(2, lines.Dropped);
    }

    private async Task<string> LogAsync()
    {
        var web = await World.CreateServiceAsync();
        await World.CreateAsync(
            ControlWorld.TaskOf(web, "t1", TaskState.Running),
            ControlWorld.TaskOf(web, "t2", TaskState.Running, slot: 2));
        Logs.Add("t1", 1, "\e[?25l\e]0;title\a\e[38:5:2mfirst\e(B\e[0m");
        Logs.Add("t1", 3, "an error");
        Logs.Add("t1", 3, "at the same time");
        Logs.Add("t2", 2, "<b>Error</b>");
        return $"/log/services/{web.Id}";
    }
}
