using System.Net;
using System.Net.Sockets;
using MailKit;
using MailKit.Net.Smtp;
using MailKit.Security;
using MimeKit;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Monitoring;

namespace SwarmOrleans.Silo.Notifying;

/// <summary>Sends an email on a connection of its own (NTF-2). Errors quote only the status of a reply.</summary>
internal sealed class EmailSender(TimeProvider time)
{
    // Mail servers delay their greeting, and scan a message before they accept it.
    private static readonly TimeSpan SendTimeout = TimeSpan.FromSeconds(30);

    /// <summary>Null if the server has accepted the email.</summary>
    public async Task<DeliveryError?> SendAsync(Email email, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(SendTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            return await TransferAsync(email, either.Token);
        }
        catch (Exception e) when (IsFailure(e))
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (timeout.IsCancellationRequested)
            {
                return new DeliveryError(
                    $"the mail server did not answer within {SendTimeout.TotalSeconds} s: "
                    + "check the URL's scheme and port, and whether your provider blocks that port");
            }

            return ErrorOf(e);
        }
    }

    private static async Task<DeliveryError?> TransferAsync(Email email, CancellationToken cancellationToken)
    {
        var server = email.Server;
        using var socket = await ParallelConnect.ConnectAsync(
            new DnsEndPoint(server.Host, server.Port), cancellationToken);
        using var client = new SmtpClient
        {
            // As for HTTPS: a revocation list that cannot be fetched must not hold up an alert.
            CheckCertificateRevocation = false,
        };
        try
        {
            await client.ConnectAsync(socket, server.Host, server.Port, OptionsOf(server), cancellationToken);
        }
        catch (NotSupportedException)
        {
            return new DeliveryError("the mail server does not offer STARTTLS, so nothing was sent");
        }

        if (email.Settings.Password.Length > 0)
        {
            if (!client.IsSecure || MechanismOf(client, email.Settings) is not { } mechanism)
            {
                return new DeliveryError("the mail server offers no login with a password (AUTH PLAIN or LOGIN)");
            }

            await client.AuthenticateAsync(mechanism, cancellationToken);
        }

        using var message = MessageOf(email);
        await client.SendAsync(message, cancellationToken);
        await QuitAsync(client, cancellationToken);
        return null;
    }

    private static async Task QuitAsync(SmtpClient client, CancellationToken cancellationToken)
    {
        try
        {
            await client.DisconnectAsync(quit: true, cancellationToken);
        }
        catch (Exception e) when (IsFailure(e))
        {
            // The server has accepted the email, so a retry would only repeat it.
        }
    }

    private static SecureSocketOptions OptionsOf(SmtpServer server) => server.Security switch
    {
        SmtpSecurity.None => SecureSocketOptions.None,
        SmtpSecurity.StartTls => SecureSocketOptions.StartTls,
        _ => SecureSocketOptions.SslOnConnect,
    };

    // MailKit's own choice would try every mechanism with a wrong password, and link all of them into swarmd.
    private static SaslMechanism? MechanismOf(SmtpClient client, EmailSettings login)
    {
        if (client.AuthenticationMechanisms.Contains("PLAIN"))
        {
            return new SaslMechanismPlain(login.User, login.Password);
        }

        return client.AuthenticationMechanisms.Contains("LOGIN")
            ? new SaslMechanismLogin(login.User, login.Password)
            : null;
    }

    private static MimeMessage MessageOf(Email email)
    {
        var body = new TextPart("plain") { Text = $"{email.Body}\n" };
        body.ContentTransferEncoding = ContentEncoding.QuotedPrintable;
        var message = new MimeMessage
        {
            From = { new MailboxAddress("SwarmOrleans", email.Settings.From) },
            To = { new MailboxAddress("", email.Settings.To) },
            Subject = email.Subject,
            Date = email.Date,
            MessageId = email.MessageId,
            Body = body,
        };

        // RFC 3834: no out-of-office reply answers it.
        message.Headers.Add("Auto-Submitted", "auto-generated");
        return message;
    }

    private static bool IsFailure(Exception error) => error
        is SocketException or IOException or TimeoutException or OperationCanceledException
        or SslHandshakeException or AuthenticationException or CommandException or ProtocolException
        or ServiceNotAuthenticatedException or ServiceNotConnectedException or FormatException;

    // An exception's own message has the host name or the server's reply, which can repeat the login.
    private static DeliveryError ErrorOf(Exception error) => error switch
    {
        SocketException { SocketErrorCode: SocketError.HostNotFound or SocketError.TryAgain or SocketError.NoData } =>
            new("DNS does not resolve the mail server's host name"),
        SocketException => new("cannot connect to the mail server"),
        SslHandshakeException =>
            new("the TLS handshake has failed: check the mail server's certificate, and the URL's scheme and port"),
        AuthenticationException => new("the mail server has refused the user or password"),
        ServiceNotAuthenticatedException => new("the mail server requires a login or TLS (status 530)"),
        SmtpCommandException refusal => ErrorOf(refusal),
        _ => new("the mail server closed the connection, or its answer is not SMTP"),
    };

    private static DeliveryError ErrorOf(SmtpCommandException refusal)
    {
        var status = (int)refusal.StatusCode;
        var what = refusal.ErrorCode switch
        {
            SmtpErrorCode.SenderNotAccepted => "the sender's address",
            SmtpErrorCode.RecipientNotAccepted => "the recipient's address",
            SmtpErrorCode.MessageNotAccepted => "the message",
            _ => "the session",
        };
        return new DeliveryError($"the mail server has refused {what} with status {status}")
        {
            IsRefusal = refusal.ErrorCode == SmtpErrorCode.MessageNotAccepted && status >= 500,
        };
    }
}
