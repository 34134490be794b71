using System.Net;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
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
            return new WebConsoleOptions(address, Load(certificate, key.Length == 0 ? certificate : key));
        }
        catch (Exception e) when (e is CryptographicException or IOException or UnauthorizedAccessException)
        {
            throw new FormatException($"--web-cert: cannot load the certificate and key: {e.Message}", e);
        }
    }

    // By way of PKCS#12: a key that comes from PEM lives as long as its object.
    private static X509Certificate2 Load(string certificate, string key)
    {
        using var read = X509Certificate2.CreateFromPemFile(certificate, key);
        return X509CertificateLoader.LoadPkcs12(read.Export(X509ContentType.Pkcs12), null);
    }
}
