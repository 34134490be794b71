using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Utilities.Tls;

namespace SwarmOrleans.Web;

/// <summary>The console's certificate and key, which follow their PEM files or the store.</summary>
public sealed partial class ConsoleCertificate
{
    internal static readonly TimeSpan ReloadInterval = TimeSpan.FromSeconds(10);

    private readonly string _source;
    private readonly Func<(string Chain, string Key)> _readPem;
    private volatile Loaded _loaded;
    private string _lastError = "";

    /// <summary>Loads the files; see <see cref="IsLoadError"/> for what it throws.</summary>
    public ConsoleCertificate(string certificatePath, string keyPath)
        : this(certificatePath, () => (File.ReadAllText(certificatePath), File.ReadAllText(keyPath)))
    {
    }

    /// <summary>Loads it from elsewhere.</summary>
    /// <param name="source">Its name in the log.</param>
    /// <param name="readPem">Returns the certificate, its chain and its key.</param>
    public ConsoleCertificate(string source, Func<(string Chain, string Key)> readPem)
    {
        _source = source;
        _readPem = readPem;
        _loaded = Load(readPem());
    }

    /// <summary>The last certificate that had a matching key.</summary>
    public X509Certificate2 Current => _loaded.Certificate;

    internal SslStreamCertificateContext Context => _loaded.Context;

    /// <summary>Whether the exception means that the files are unreadable, incomplete or not a pair.</summary>
    public static bool IsLoadError(Exception exception) =>
        exception is CryptographicException or ArgumentException or IOException or UnauthorizedAccessException;

    /// <summary>Takes a changed certificate. Open connections may use the old one, so it is not disposed.</summary>
    internal void Reload(ILogger logger)
    {
        try
        {
            var pem = _readPem();
            if (pem.Chain != _loaded.Pem)
            {
                _loaded = Load(pem);
                LogReloaded(logger, _source);
            }

            _lastError = "";
        }
        catch (Exception e) when (IsLoadError(e))
        {
            if (Interlocked.Exchange(ref _lastError, e.Message) != e.Message)
            {
                LogKept(logger, _source, e.Message);
            }
        }
    }

    // By way of PKCS#12: a key that comes from PEM lives as long as its object.
    private static Loaded Load((string Chain, string Key) pem)
    {
        using var read = X509Certificate2.CreateFromPem(pem.Chain, pem.Key);
        return new Loaded(pem.Chain, X509CertificateLoader.LoadPkcs12(read.Export(X509ContentType.Pkcs12), null));
    }

    [LoggerMessage(7205, LogLevel.Information, "the web console has loaded a new certificate from {Path}")]
    private static partial void LogReloaded(ILogger logger, string path);

    [LoggerMessage(7206, LogLevel.Warning, "the web console keeps its certificate; cannot load {Path}: {Reason}")]
    private static partial void LogKept(ILogger logger, string path, string reason);

    private sealed record Loaded(string Pem, X509Certificate2 Certificate)
    {
        // For a certificate without its chain, .NET looks for the intermediates.
        public SslStreamCertificateContext Context => field ??= Pem.AsSpan().Count("BEGIN CERTIFICATE") > 1
            ? ServerChain.Of(Certificate, Pem)
            : SslStreamCertificateContext.Create(Certificate, null);
    }
}
