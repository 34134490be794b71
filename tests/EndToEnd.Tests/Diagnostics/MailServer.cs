using System.Text.Json.Nodes;
using SwarmOrleans.Testing;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>A real SMTP server on loopback: aiosmtpd, whose emails Python's library parses.</summary>
/// <param name="scheme">That of a channel's URL, which says how the server offers TLS.</param>
/// <param name="pemFile">Its certificate and key.</param>
/// <param name="mechanism">The only way to log in.</param>
internal sealed class MailServer(string scheme, string pemFile, string mechanism = "PLAIN") : IAsyncDisposable
{
    public const string User = "ana@shop.test";
    public const string Password = " hunter2 ü:@%";

    private readonly string _port = TestSwarm.FreeAddress().Split(':')[1];
    private NodeProcess? _process;

    public static bool IsInstalled => Directory.Exists("/usr/lib/python3/dist-packages/aiosmtpd");

    public string Url => $"{scheme}://localhost:{_port}";

    public string Log => _process?.Log ?? "";

    public List<JsonNode> Emails =>
        [.. Log.Split('\n').Where(line => line.StartsWith('{')).Select(line => JsonNode.Parse(line)!)];

    public List<string> Subjects => [.. Emails.Select(email => (string)email["headers"]!["Subject"]!)];

    public Task StartAsync()
    {
        var script = Path.Combine(RepositoryRoot.Path, "tests/EndToEnd.Tests/Diagnostics/mail_server.py");
        _process = NodeProcess.StartWith(
            new() { ["MAIL_PASSWORD"] = Password }, "/usr/bin/python3", [script, _port, scheme, pemFile, mechanism]);
        return Wait.UntilAsync(
            "the mail server listens", () => Task.FromResult(Log.Contains("listening", StringComparison.Ordinal)));
    }

    public async ValueTask DisposeAsync()
    {
        if (_process is not null)
        {
            await _process.KillAsync();
            _process.Dispose();
        }
    }
}
