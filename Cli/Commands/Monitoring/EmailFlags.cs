using System.CommandLine;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Compose.Grammars;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Monitoring;

/// <summary>The flags of <c>notify add</c> that only an email channel takes.</summary>
internal sealed class EmailFlags(GlobalOptions globals)
{
    // More than the managers accept, so that they refuse a longer password.
    private const int MaxInput = 4096;

    private readonly Option<string> _from = new("--from") { Description = "email: the sender's address" };
    private readonly Option<string> _to = new("--to") { Description = "email: the recipient's address" };
    private readonly Option<string> _user = new("--user") { Description = "email: the user at the SMTP server" };
    private readonly Option<string> _passwordFile = new("--password-file")
    {
        Description = "email: a file with that user's password, or - for standard input",
    };

    public IReadOnlyList<Option<string>> Options => [_from, _to, _user, _passwordFile];

    /// <summary>Null for another format than email.</summary>
    /// <exception cref="CommandException">A flag is missing, or does not belong to the format.</exception>
    public EmailSettings? Read(ParseResult result, ChannelFormat format, bool isInputTaken)
    {
        if (format != ChannelFormat.Email)
        {
            if (Options.FirstOrDefault(option => result.GetValue(option) is not null) is { } given)
            {
                throw new CommandException($"{given.Name}: only for email, with a URL such as smtps://HOST");
            }

            return null;
        }

        var file = result.GetValue(_passwordFile);
        if (file == "-" && isInputTaken)
        {
            throw new CommandException("--password-file: standard input cannot give both the URL and the password");
        }

        return new EmailSettings
        {
            From = result.GetValue(_from) ?? throw new CommandException("--from: is required for email"),
            To = result.GetValue(_to) ?? throw new CommandException("--to: is required for email"),
            User = result.GetValue(_user) ?? "",
            Password = file is null ? "" : ReadPassword(file),
        };
    }

    private string ReadPassword(string file)
    {
        string password;
        try
        {
            using var input = file == "-" ? globals.OpenInput() : File.OpenRead(file);
            password = TextFiles.Read("--password-file", "the file", input, MaxInput).TrimEnd('\r', '\n');
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            // The error would repeat the path, which may be the password itself.
            throw new CommandException("--password-file: must be a file that can be read, or -");
        }

        if (password.Length == 0)
        {
            throw new CommandException("--password-file: is empty");
        }

        return password;
    }
}
