using System.Net;
using System.Net.Sockets;
using System.Text;
using Microsoft.Extensions.Time.Testing;
using MimeKit;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Monitoring;
using SwarmOrleans.Silo.Notifying;

namespace SwarmOrleans.Tests.Unit.Notifying;

/// <summary>Against a scripted server without TLS. <c>EmailTests</c> has a real one.</summary>
public sealed class EmailSenderTests : IDisposable
{
    private const string Plain = "smtp+insecure";

    private readonly FakeTimeProvider _time = new();
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly List<string> _commands = [];
    private readonly StringBuilder _data = new();
    private readonly NotificationChannel _channel = new()
    {
        Format = ChannelFormat.Email,
        Email = new EmailSettings { From = "swarm@shop.test", To = "ops@shop.test" },
    };

    // By command; "" is the greeting, "." the end of the data, and null closes the connection.
    private readonly Dictionary<string, string?> _replies = new()
    {
        [""] = "220 ready",
        ["EHLO"] = "250-mail\r\n250 AUTH PLAIN LOGIN",
        ["DATA"] = "354 go on",
        ["QUIT"] = "221 bye",
    };

    private string _cause = "it is down";

    public EmailSenderTests() => _listener.Start();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public void Dispose() => _listener.Dispose();

    [Theory]
    [InlineData("a\r\nBcc: b@shop.test", "a  Bcc: b@shop.test")]
    [InlineData("=?utf-8?q?=0D=0ABcc:_b?=", "= ?utf-8?q?=0D=0ABcc:_b?=")]
    [InlineData("Küche \U0001F600 <b>", "Küche \U0001F600 <b>")]
    public async Task UsersText_StaysText(string label, string shown)
    {
        _channel.Label = label;
        _cause = "ü\r\n.\r\nRCPT TO:<b@shop.test> " + new string('x', 2000);

        Assert.Null(await TalkAsync(Plain));

        Assert.Equal(["MAIL FROM:<swarm@shop.test>", "RCPT TO:<ops@shop.test>", "DATA", "QUIT"], _commands.Skip(1));
        var wire = _data.ToString();
        Assert.True(Ascii.IsValid(wire));
        Assert.All(wire.Split("\r\n"), line => Assert.InRange(line.Length, 0, 100));
        using var stream = new MemoryStream(Encoding.ASCII.GetBytes(wire));
        using var message = await MimeMessage.LoadAsync(stream, Stop);
        Assert.Equal($"[{shown}] CRITICAL: node b", message.Subject);
        Assert.Empty(message.Bcc);
        Assert.Equal("e1@shop.test", message.MessageId);
        Assert.Contains(_cause.Replace("\r\n", "  ", StringComparison.Ordinal), message.TextBody);
    }

    [Theory]
    [InlineData("smtp", "250 AUTH PLAIN", "does not offer STARTTLS")]
    [InlineData("smtp", "250-AUTH PLAIN\r\n250 STARTTLS", "refused the session with status 454")]
    [InlineData(Plain, "250 AUTH PLAIN", "offers no login")]
    public async Task WithoutTls_NeitherPasswordNorMessageIsSent(string scheme, string offer, string error)
    {
        _channel.Email.User = "ana";
        _channel.Email.Password = "hunter2";
        _replies["EHLO"] = $"250-mail\r\n{offer}";
        _replies["STARTTLS"] = "454 not now";

        Assert.Contains(error, (await TalkAsync(scheme))!.Reason);

        Assert.All(_commands, command => Assert.Matches("^(EHLO|STARTTLS|QUIT)", command));
    }

    [Theory]
    [InlineData("", "554 secret", "has refused the session with status 554", false)]
    [InlineData("", "HTTP/1.1 400 secret", "closed the connection, or its answer is not SMTP", false)]
    [InlineData("MAIL", "530 secret", "requires a login or TLS (status 530)", false)]
    [InlineData("MAIL", "553 secret", "has refused the sender's address with status 553", false)]
    [InlineData("RCPT", "450 secret", "has refused the recipient's address with status 450", false)]
    [InlineData(".", "451 secret", "has refused the message with status 451", false)]
    [InlineData(".", "554 secret", "has refused the message with status 554", true)]
    [InlineData(".", null, "closed the connection, or its answer is not SMTP", false)]
    public async Task Failure_IsNamedWithoutTheReply(string command, string? reply, string reason, bool isRefusal)
    {
        _replies[command] = reply;

        Assert.Equal(new DeliveryError($"the mail server {reason}") { IsRefusal = isRefusal }, await TalkAsync(Plain));
    }

    [Fact]
    public async Task AcceptedMessage_IsDelivered_AlthoughQuitFails()
    {
        _replies["QUIT"] = null;

        Assert.Null(await TalkAsync(Plain));
    }

    [Theory]
    [InlineData(Plain)]
    [InlineData("smtps")]
    public async Task SilentServer_TimesOut(string scheme)
    {
        var sending = SendAsync(scheme);
        using var connection = await _listener.AcceptTcpClientAsync(Stop);
        _time.Advance(TimeSpan.FromSeconds(30));

        Assert.StartsWith("the mail server did not answer within 30 s", (await sending)!.Reason);
    }

    private async Task<DeliveryError?> TalkAsync(string scheme)
    {
        var serving = ServeAsync();
        var error = await SendAsync(scheme);
        await serving;
        return error;
    }

    private async Task<DeliveryError?> SendAsync(string scheme)
    {
        _channel.SmtpUrl = $"{scheme}://{_listener.LocalEndpoint}";
        var problem = new Problem
        {
            Severity = Problem.Types.Severity.Critical,
            Object = new() { Type = ProblemObject.Types.Type.Node, Name = "b" },
            Since = new(),
            Cause = _cause,
        };
        var message = new Notification
        {
            EventId = "e1",
            Event = Notification.Types.Event.Opened,
            Time = new(),
            Problems = { problem },
        };
        using var client = new ChannelClient(_time);
        return await client.SendAsync(MessageFormats.CallOf(_channel, message), Stop);
    }

    private async Task ServeAsync()
    {
        using var connection = await _listener.AcceptTcpClientAsync(Stop);
        using var reader = new StreamReader(connection.GetStream());
        var command = "";
        while (_replies.GetValueOrDefault(command, "250 ok") is { } reply)
        {
            await connection.GetStream().WriteAsync(Encoding.ASCII.GetBytes($"{reply}\r\n"), Stop);
            var line = await reader.ReadLineAsync(Stop);
            while (command == "DATA" && line is not (null or "."))
            {
                _data.Append(line).Append("\r\n");
                line = await reader.ReadLineAsync(Stop);
            }

            if (line is null)
            {
                return;
            }

            if (line != ".")
            {
                _commands.Add(line);
            }

            command = line.Split(' ')[0];
        }
    }
}
