using System.CommandLine;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Compose.Grammars;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Monitoring;

/// <summary><c>swarmctl notify</c>: manages the channels that are told about problems.</summary>
internal static class NotifyCommands
{
    private const string Formats = "webhook, slack, discord, ntfy, heartbeat or email";
    private const int MaxInput = 4096;

    public static Command Create(GlobalOptions globals) => new("notify", "Manage notifications about problems")
    {
        Add(globals),
        List(globals),
        Remove(globals),
        Test(globals),
    };

    private static Notifications.NotificationsClient Client(GlobalOptions globals, ParseResult result) =>
        new(globals.Connect(result));

    private static string Word(ChannelFormat format) => format.ToString().ToLowerInvariant();

    private static Command Add(GlobalOptions globals)
    {
        var name = new Argument<string>("NAME") { Description = "channel name" };
        var url = new Argument<string>("URL")
        {
            Description = "the receiver's URL, or - to read it from standard input. For email: smtps://HOST[:PORT] "
                + "for TLS, smtp:// for STARTTLS, or smtp+insecure:// for neither",
        };
        var format = new Option<string>("--format")
        {
            Description = $"{Formats}; by default email for an SMTP server, and else webhook",
        };
        var label = new Option<string>("--label") { Description = "names this swarm in messages" };
        var command = new Command("add", "Add a notification channel") { name, url, format, label };
        var emailFlags = new EmailFlags(globals);
        foreach (var option in emailFlags.Options)
        {
            command.Add(option);
        }

        command.SetAction(async (result, cancellationToken) =>
        {
            var isUrlInInput = result.GetValue(url) == "-";
            var receiver = isUrlInInput ? ReadUrl(globals) : result.GetValue(url)!;
            var chosen = result.GetValue(format) is { } word ? ParseFormat(word) : DefaultFormat(receiver);
            var request = new AddChannelRequest
            {
                Name = result.GetValue(name)!,
                Format = chosen,
                Url = receiver,
                Email = emailFlags.Read(result, chosen, isUrlInInput),
                Label = result.GetValue(label) ?? "",
            };
            if (request is { Format: ChannelFormat.Heartbeat, Label.Length: > 0 })
            {
                throw new CommandException("--label: a heartbeat has no message to show it in");
            }

            var added = await Client(globals, result).AddChannelAsync(request, cancellationToken: cancellationToken);
            globals.WriteResult(result, added, added.Name);
        });
        return command;
    }

    private static ChannelFormat DefaultFormat(string url) =>
        url.StartsWith("smtp", StringComparison.OrdinalIgnoreCase) ? ChannelFormat.Email : ChannelFormat.Webhook;

    private static ChannelFormat ParseFormat(string text)
    {
        foreach (var format in Enum.GetValues<ChannelFormat>())
        {
            if (Word(format).Equals(text, StringComparison.OrdinalIgnoreCase))
            {
                return format;
            }
        }

        throw new CommandException($"--format: must be {Formats}");
    }

    private static string ReadUrl(GlobalOptions globals) =>
        TextFiles.Read("URL", "-", globals.OpenInput(), MaxInput).Trim();

    private static Command List(GlobalOptions globals)
    {
        return ListCommand.Create(
            globals,
            "notification channels, without their URLs",
            new TextTable("Name", "Format", "Label", "Queued", "Last message", "Error"),
            ListAsync,
            channel => channel.Name,
            c => [c.Name, Word(c.Format), c.Label, $"{c.Queued}", Text.Time(c.DeliveredAt), c.Error]);

        async Task<IEnumerable<ChannelInfo>> ListAsync(ParseResult result, CancellationToken stop)
        {
            var response = await Client(globals, result).ListChannelsAsync(new ListChannelsRequest(), null, null, stop);
            return response.Channels;
        }
    }

    private static Command Remove(GlobalOptions globals)
    {
        return BatchCommand.Command(globals, "rm", "Remove notification channels", "NAME", RemoveAsync);

        async Task RemoveAsync(ParseResult result, string name, CancellationToken stop)
        {
            var request = new ChannelRequest { Name = name };
            var removed = await Client(globals, result).RemoveChannelAsync(request, cancellationToken: stop);
            if (removed.Queued > 0)
            {
                await globals.Error.WriteLineAsync(
                    $"Warning: {removed.Queued} messages to {name} were never delivered");
            }

            globals.WriteResult(result, removed, name);
        }
    }

    private static Command Test(GlobalOptions globals)
    {
        return BatchCommand.Command(globals, "test", "Send a test message to channels", "NAME", TestAsync);

        async Task TestAsync(ParseResult result, string name, CancellationToken stop)
        {
            var request = new ChannelRequest { Name = name };
            var tested = await Client(globals, result).TestChannelAsync(request, cancellationToken: stop);
            globals.WriteResult(result, tested, $"{name}: delivered");
        }
    }
}
