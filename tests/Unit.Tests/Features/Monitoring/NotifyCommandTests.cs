using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Access;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Monitoring;
using SwarmOrleans.Control.Nodes;
using SwarmOrleans.Daemon.RaftTool;
using SwarmOrleans.Silo.Notifying;
using SwarmOrleans.Tests.Unit.CommandLine;

namespace SwarmOrleans.Tests.Unit.Notifying;

public sealed class NotifyCommandTests : CommandLineTest
{
    private const string Url = "https://hooks.test/hunter2";
    private const string Addresses = "--from swarm@shop.test --to ops@shop.test";
    private const string Login = "--user ana --password-file -";

    private readonly Receiver _receiver = new();

    public NotifyCommandTests()
    {
        var ids = new RandomIdSource(new Random(1));
        OtherServices.Add(new NotificationService(new ChannelWrites(World.Store, ids), _receiver, ids, World.Time));
    }

    [Fact]
    public async Task Channel_IsAddedListedTestedAndRemoved_WithoutShowingItsUrl()
    {
        Assert.Equal("ops", await StoreAsync($"\uFEFF{Url}\r\n", "notify", "add", "ops", "-", "--format", "Slack"));
        await FailsAsync("channel ops already exists", "notify", "add", "ops", Url);
        Assert.Matches(@"ops +slack +0", await DoAsync("notify", "ls"));
        Assert.DoesNotContain("hooks", await DoAsync("notify", "ls", "--output", "json"), StringComparison.Ordinal);
        var stored = World.Store.Current.Find<NotificationChannel>("ops")!;
        Assert.DoesNotContain("hooks", Redaction.Of(stored).ToString(), StringComparison.Ordinal);

        Assert.Equal("ops: delivered", await DoAsync("notify", "test", "ops"));
        Assert.Equal(Url, _receiver.Last!.Url.AbsoluteUri);
        _receiver.Error = "the receiver answered with status 404";
        await FailsAsync("channel ops: the receiver answered with status 404", "notify", "test", "ops");

        await DoAsync("notify", "rm", "ops");
        await FailsAsync("not found", "notify", "rm", "ops");
    }

    [Theory]
    [InlineData("name: must be", Url, "ops")]
    [InlineData("url: must be an http or https URL", "ops", "file:///hunter2")]
    [InlineData("url: must be an http or https URL", "ops", "hooks.test/hunter2")]
    [InlineData("url: must be an http or https URL", "ops", Url + "\nX-Header: 1")]
    [InlineData("must end with the topic", "ops", "https://hunter2.test/", "--format", "ntfy")]
    [InlineData("--format: must be webhook, slack", "ops", Url, "--format", "teams")]
    [InlineData("label: must be one line", "ops", Url, "--label", "a\nb")]
    [InlineData("--label: a heartbeat has no message", "ops", Url, "--label", "a", "--format", "heartbeat")]
    public async Task BadInput_IsRefusedWithItsRule_AndWithoutTheUrl(string error, params string[] arguments)
    {
        await FailsAsync(error, ["notify", "add", .. arguments]);

        Assert.DoesNotContain("hunter2", LastError, StringComparison.Ordinal);
        var target = AuditRecords.TargetOf(World.Store.Current, new AddChannelRequest { Name = arguments[0] });
        Assert.DoesNotContain("hunter2", target, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("smtps://mail.test", "mail.test", 465, SmtpSecurity.ImplicitTls)]
    [InlineData("smtp://mail.test/", "mail.test", 587, SmtpSecurity.StartTls)]
    [InlineData("SMTP://[2001:db8::1]:25", "2001:db8::1", 25, SmtpSecurity.StartTls)]
    public async Task EmailChannel_KeepsItsSettings_AndShowsNone(string url, string host, int port, SmtpSecurity tls)
    {
        await StoreAsync(" hunter2 \r\n", $"notify add ops {url} {Addresses} {Login}".Split(' '));
        await DoAsync("notify", "test", "ops");

        var email = _receiver.Last!.Email!;
        Assert.Equal(new SmtpServer(host, port, tls), email.Server);
        Assert.Equal(("ana", " hunter2 "), (email.Settings.User, email.Settings.Password));
        Assert.Matches(@"ops +email +0", await DoAsync("notify", "ls"));
        var stored = World.Store.Current.Find<NotificationChannel>("ops")!;
        var shown = await DoAsync("notify", "ls", "--output", "json") + Redaction.Of(stored);
        Assert.DoesNotMatch(@"hunter2|\.test|db8", shown);
    }

    [Theory]
    [InlineData("url: must not contain a login", $"smtps://ana:hunter2@mail.test {Addresses}")]
    [InlineData("url: for email, must be", $"smtps://mail.test/hunter2 {Addresses}")]
    [InlineData("url: for email, must be", $"smtp://mail.test?tls=hunter2 {Addresses}")]
    [InlineData("url: for email, must be", $"smtp://mail.test:0 {Addresses}")]
    [InlineData("url: for email, must be", $"smtp:// {Addresses}")]
    [InlineData("url: for email, must be", $"https://mail.test {Addresses} --format email")]
    [InlineData("url: must be an http or https URL", "smtps://mail.test --format webhook")]
    [InlineData("password: is never sent without TLS", $"smtp+insecure://mail.test {Addresses} {Login}")]
    [InlineData("user and password: give both", $"smtps://mail.test {Addresses} --user ana")]
    [InlineData("user and password: give both", $"smtps://mail.test {Addresses} --password-file -")]
    [InlineData("user: must be one line", $"smtps://mail.test {Addresses} --user a\nb --password-file -")]
    [InlineData("--password-file: must be a file", $"smtps://mail.test {Addresses} --user a --password-file hunter2")]
    [InlineData("--password-file: is empty", $"smtps://mail.test {Addresses} --user a --password-file /dev/null")]
    [InlineData("cannot give both the URL and the password", $"- --format email {Addresses} {Login}")]
    [InlineData("--from: is required", "smtps://mail.test --to a@shop.test")]
    [InlineData("--to: is required", "smtps://mail.test --from a@shop.test")]
    [InlineData("to: must be one email address", "smtps://mail.test --from a@shop.test --to a@shop.test,b@shop.test")]
    [InlineData("to: must be one email address", "smtps://mail.test --from a@shop.test --to a@shop.test\n")]
    [InlineData("from: must be one email address", "smtps://mail.test --from Ana<a@shop.test> --to a@shop.test")]
    [InlineData("--to: only for email", $"{Url} --to a@shop.test")]
    public async Task BadEmailInput_IsRefusedWithItsRule_AndWithoutThePassword(string error, string arguments)
    {
        await FailsAsync(error, $"notify add ops {arguments}".Split(' '));

        Assert.DoesNotContain("hunter2", LastError, StringComparison.Ordinal);
        Assert.Equal(0, World.Store.Current.Count<NotificationChannel>());
    }

    private sealed class Receiver : IChannelClient
    {
        public ChannelCall? Last { get; private set; }

        public string? Error { get; set; }

        public Task<DeliveryError?> SendAsync(ChannelCall call, CancellationToken cancellationToken)
        {
            Last = call;
            return Task.FromResult(Error is null ? null : new DeliveryError(Error));
        }
    }
}
