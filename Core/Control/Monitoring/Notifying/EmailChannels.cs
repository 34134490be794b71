using System.Text.RegularExpressions;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;

namespace SwarmOrleans.Control.Monitoring;

/// <summary>The rules of a channel that sends email (NTF-2). No error quotes a setting. Pure.</summary>
internal static partial class EmailChannels
{
    private const int MaxAddressLength = 254;
    private const int MaxLoginLength = 1024;

    /// <exception cref="UseCaseException">The server, an address or the login is invalid.</exception>
    public static void Validate(string url, EmailSettings settings)
    {
        if (url.Contains('@', StringComparison.Ordinal))
        {
            throw UseCaseException.Invalid("url: must not contain a login; use --user and --password-file");
        }

        if (SmtpServer.Parse(url) is not { } server)
        {
            throw UseCaseException.Invalid(
                "url: for email, must be smtps://, smtp:// or smtp+insecure://, followed by HOST or HOST:PORT");
        }

        RequireAddress("from", settings.From);
        RequireAddress("to", settings.To);
        RequireOneLine("user", settings.User);
        RequireOneLine("password", settings.Password);
        var hasPassword = settings.Password.Length > 0;
        if (hasPassword != (settings.User.Length > 0))
        {
            throw UseCaseException.Invalid("user and password: give both or neither");
        }

        if (hasPassword && server.Security == SmtpSecurity.None)
        {
            throw UseCaseException.Invalid("password: is never sent without TLS; use smtps:// or smtp://");
        }
    }

    private static void RequireAddress(string field, string address)
    {
        if (address.Length > MaxAddressLength || !Address().IsMatch(address))
        {
            throw UseCaseException.Invalid(
                $"{field}: must be one email address in ASCII, without a name, such as ops@example.com");
        }
    }

    private static void RequireOneLine(string field, string text)
    {
        if (text.Length > MaxLoginLength || text.Any(char.IsControl))
        {
            throw UseCaseException.Invalid($"{field}: must be one line of at most {MaxLoginLength} characters");
        }
    }

    // RFC 5321's Dot-string and Domain. Neither can end an SMTP command or a header.
    [GeneratedRegex(
        @"\A[A-Za-z0-9!#$%&'*+/=?^_`{|}~-]+(\.[A-Za-z0-9!#$%&'*+/=?^_`{|}~-]+)*@[A-Za-z0-9-]+(\.[A-Za-z0-9-]+)*\z")]
    private static partial Regex Address();
}
