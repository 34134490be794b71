using System.Net;
using System.Runtime.CompilerServices;
using SwarmOrleans.Web;

namespace SwarmOrleans.Daemon.Consoles;

/// <summary>The flags of the web console, checked.</summary>
internal static class ConsoleOptions
{
    /// <summary>Reads them; null when there is to be no console.</summary>
    /// <exception cref="FormatException">A value breaks a rule, which the message names.</exception>
    public static WebConsoleOptions? Parse(string listen, string certificate, string key) =>
        listen.Length > 0 ? Create(listen, certificate, key)
        : certificate.Length + key.Length == 0 ? null
        : throw new FormatException("--web-cert and --web-key need --listen-web");

    // Apart, so that a node without a console does not load its assembly.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static WebConsoleOptions Create(string listen, string certificate, string key)
    {
        var address = Addresses.Parse("--listen-web", listen);
        if (certificate.Length == 0)
        {
            return IPAddress.IsLoopback(address.Address)
                ? new WebConsoleOptions(address, null)
                : throw new FormatException(
                    $"--listen-web: {address} is not a loopback address and requires TLS; set --web-cert, or listen on 127.0.0.1");
        }

        try
        {
            var keyPath = key.Length == 0 ? certificate : key;
            return new WebConsoleOptions(address, new ConsoleCertificate(certificate, keyPath));
        }
        catch (Exception e) when (ConsoleCertificate.IsLoadError(e))
        {
            throw new FormatException($"--web-cert: cannot load the certificate and key: {e.Message}", e);
        }
    }
}
