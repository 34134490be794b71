namespace SwarmOrleans.Control.Monitoring;

/// <summary>How a connection to an SMTP server is encrypted.</summary>
public enum SmtpSecurity
{
    /// <summary>TLS from the first byte.</summary>
    ImplicitTls,

    /// <summary>TLS after STARTTLS, which the server must offer.</summary>
    StartTls,

    /// <summary>No TLS, and so no login.</summary>
    None,
}

/// <summary>The server of an email channel.</summary>
public sealed record SmtpServer(string Host, int Port, SmtpSecurity Security)
{
    private const int MaxHostLength = 253;

    /// <summary>Null unless the URL has one of the three schemes, a host, and at most a port beside them.</summary>
    public static SmtpServer? Parse(string url)
    {
        var isOneWord = !url.Any(c => char.IsWhiteSpace(c) || char.IsControl(c));
        if (!isOneWord || !Uri.TryCreate(url, UriKind.Absolute, out var uri))
        {
            return null;
        }

        var isOnlyHostAndPort = uri is { PathAndQuery: "/", UserInfo: "", Fragment: "", Port: not 0 };
        var isHost = uri.HostNameType is UriHostNameType.Dns or UriHostNameType.IPv4 or UriHostNameType.IPv6;
        if (!isOnlyHostAndPort || !isHost || uri.IdnHost.Length > MaxHostLength)
        {
            return null;
        }

        return uri.Scheme switch
        {
            "smtps" => new SmtpServer(uri.IdnHost, PortOr(465), SmtpSecurity.ImplicitTls),
            "smtp" => new SmtpServer(uri.IdnHost, PortOr(587), SmtpSecurity.StartTls),
            "smtp+insecure" => new SmtpServer(uri.IdnHost, PortOr(25), SmtpSecurity.None),
            _ => null,
        };

        int PortOr(int standard) => uri.Port < 0 ? standard : uri.Port;
    }
}
