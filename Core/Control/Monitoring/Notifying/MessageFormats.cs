using System.Text.Json.Nodes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Problems;
using Event = SwarmOrleans.Contracts.Notification.Types.Event;
using Severity = SwarmOrleans.Contracts.Problem.Types.Severity;

namespace SwarmOrleans.Control.Monitoring;

/// <summary>An HTTP request to a channel: a POST with a JSON body, or a GET if that is null.</summary>
public sealed record ChannelCall(Uri Url, string? Json, string EventId)
{
    /// <summary>If set, it is sent in place of the request.</summary>
    public Email? Email { get; init; }
}

/// <summary>An email in plain text, with the server, addresses and login that send it.</summary>
public sealed record Email(
    SmtpServer Server, EmailSettings Settings, string Subject, string Body, DateTimeOffset Date, string MessageId);

/// <summary>Puts a message into the format of its channel. No text in it can be markup or a mention. Pure.</summary>
public static class MessageFormats
{
    private const int SlackHeader = 150;
    private const int SlackSection = 3000;
    private const int DiscordContent = 2000;
    private const int EmailBody = 50_000;

    // ntfy takes 8 KiB of JSON, in which a character has up to six bytes.
    private const int NtfyMessage = 1100;
    private const int DiscordSuppressEmbeds = 1 << 2;

    /// <summary>The request that delivers the message.</summary>
    public static ChannelCall CallOf(NotificationChannel channel, Notification message)
    {
        var title = MessageTexts.Title(channel, message);
        if (channel.Format == ChannelFormat.Email)
        {
            var email = EmailOf(title, channel, message);
            return new ChannelCall(new Uri(channel.SmtpUrl), Json: null, message.EventId) { Email = email };
        }

        var url = new Uri(channel.Url);
        var body = channel.Format switch
        {
            ChannelFormat.Slack => Slack(title, message),
            ChannelFormat.Discord => Discord(title, message),
            ChannelFormat.Ntfy => Ntfy(title, message, ref url),
            ChannelFormat.Heartbeat => null,
            _ => Webhook(title, channel, message),
        };
        if (channel.Format == ChannelFormat.Discord && url.Host.Split('.') is [.., "discord" or "discordapp", "com"])
        {
            url = WithConfirmation(WithApiVersion(url));
        }

        return new ChannelCall(url, body?.ToJsonString(), message.EventId);
    }

    /// <summary>The message without the texts that programs have written, for a receiver that refuses them.</summary>
    public static Notification WithoutDetails(Notification message)
    {
        var brief = message.Clone();
        foreach (var problem in brief.Problems)
        {
            problem.Cause = $"{problem.Kind} (the receiver has refused the details)";
            problem.Remedy = "see swarmctl status";
            problem.Remedies.Clear();
        }

        return brief;
    }

    private static Email EmailOf(string title, NotificationChannel channel, Notification message) => new(
        SmtpServer.Parse(channel.SmtpUrl)!,
        channel.Email,

        // A mail reader would decode what follows "=?" as an encoded word, which can hold a line break.
        title.Replace("=?", "= ?", StringComparison.Ordinal),
        MessageTexts.Body(message, EmailBody),
        message.Time.ToDateTimeOffset(),
        $"{message.EventId}@{channel.Email.From.Split('@')[1]}");

    // Without a version, Discord sends Retry-After in milliseconds.
    private static Uri WithApiVersion(Uri url)
    {
        var path = url.AbsolutePath.Replace("/api/webhooks/", "/api/v10/webhooks/", StringComparison.Ordinal);
        return new UriBuilder(url) { Path = path }.Uri;
    }

    // Unless it is told to wait, Discord reports success for a message that it has not saved.
    private static Uri WithConfirmation(Uri url)
    {
        var parameters = url.Query.TrimStart('?').Split('&', StringSplitOptions.RemoveEmptyEntries);
        if (parameters.Any(parameter => parameter.StartsWith("wait=", StringComparison.Ordinal)))
        {
            return url;
        }

        return new UriBuilder(url) { Query = string.Join('&', parameters.Append("wait=true")) }.Uri;
    }

    private static JsonObject Webhook(string title, NotificationChannel channel, Notification message) => new()
    {
        ["event_id"] = message.EventId,
        ["event"] = message.Event.ToString().ToLowerInvariant(),
        ["time"] = Rfc3339(message.Time),
        ["label"] = channel.Label,
        ["title"] = title,
        ["problems"] = new JsonArray([.. message.Problems.Select(Json)]),
        ["omitted"] = message.Omitted,
    };

    private static JsonObject Json(Problem problem) => new()
    {
        ["id"] = problem.Id,
        ["kind"] = problem.Kind,
        ["severity"] = problem.Severity.Word(),
        ["object"] = new JsonObject
        {
            ["type"] = problem.Object.Type.ToString().ToLowerInvariant(),
            ["id"] = problem.Object.Id,
            ["name"] = problem.Object.Name,
            ["stack"] = problem.Object.Stack,
        },
        ["since"] = Rfc3339(problem.Since),
        ["cause"] = problem.Cause,
        ["remedy"] = problem.Remedy,
        ["caused_by"] = problem.CausedBy,
    };

    private static JsonObject Slack(string title, Notification message) => new()
    {
        // Shown where blocks are not, as in a push notification.
        ["text"] = EscapeForSlack(title),
        ["mrkdwn"] = false,
        ["blocks"] = new JsonArray(
            SlackBlock("header", Truncation.To(SlackHeader, EscapeForSlack(title))),
            SlackBlock("section", MessageTexts.Body(message, SlackSection, EscapeForSlack))),
    };

    private static JsonObject SlackBlock(string type, string text) => new()
    {
        ["type"] = type,
        ["text"] = new JsonObject { ["type"] = "plain_text", ["text"] = text, ["emoji"] = false },
    };

    private static string EscapeForSlack(string text) => text
        .Replace("&", "&amp;", StringComparison.Ordinal)
        .Replace("<", "&lt;", StringComparison.Ordinal)
        .Replace(">", "&gt;", StringComparison.Ordinal);

    // Discord has no plain text. Nothing is markup in a code block, and only backticks can end one.
    private static JsonObject Discord(string title, Notification message)
    {
        const string Fence = "```";
        var room = DiscordContent - title.Length - (2 * Fence.Length) - 3;
        var text = $"{title}\n{MessageTexts.Body(message, room)}".Replace('`', '\'');
        return new JsonObject
        {
            ["content"] = $"{Fence}\n{text}\n{Fence}",
            ["allowed_mentions"] = new JsonObject { ["parse"] = new JsonArray() },
            ["flags"] = DiscordSuppressEmbeds,
        };
    }

    // JSON goes to the server's root, with the topic inside. It keeps users' text out of headers.
    private static JsonObject Ntfy(string title, Notification message, ref Uri url)
    {
        var path = url.AbsolutePath.TrimEnd('/');
        var slash = path.LastIndexOf('/');
        url = new UriBuilder(url) { Path = path[..(slash + 1)] }.Uri;
        var isUrgent = message.Event == Event.Opened && message.Problems[0].Severity == Severity.Critical;
        return new JsonObject
        {
            ["topic"] = path[(slash + 1)..],
            ["title"] = title,
            ["message"] = MessageTexts.Body(message, NtfyMessage),
            ["priority"] = isUrgent ? 4 : 3,
        };
    }

    private static string Rfc3339(Google.Protobuf.WellKnownTypes.Timestamp time) =>
        FormattableString.Invariant($"{time.ToDateTimeOffset():yyyy-MM-dd'T'HH:mm:ss'Z'}");
}
