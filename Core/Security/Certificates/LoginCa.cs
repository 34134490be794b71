using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace SwarmOrleans.Security;

/// <summary>The CA for Docker API clients and servers. It is separate from the node CA, so a node certificate is not a valid client certificate.</summary>
public sealed class LoginCa : IDisposable
{
    /// <summary>How long the authority and its servers' certificates last.</summary>
    public static readonly TimeSpan RootValidity = TimeSpan.FromDays(7300);

    private const int SerialLength = 16;
    private static readonly Oid ClientUse = new("1.3.6.1.5.5.7.3.2");
    private static readonly Oid ServerUse = new("1.3.6.1.5.5.7.3.1");

    // Clocks differ.
    private static readonly TimeSpan Backdate = TimeSpan.FromHours(1);

    private readonly X509Certificate2 _root;

    private LoginCa(X509Certificate2 root) => _root = root;

    /// <summary>Its certificate, PEM.</summary>
    public byte[] CertificatePem => Encoding.ASCII.GetBytes(_root.ExportCertificatePem() + "\n");

    /// <summary>Its key, PEM.</summary>
    public byte[] KeyPem
    {
        get
        {
            using var key = _root.GetECDsaPrivateKey()!;
            return Encoding.ASCII.GetBytes(key.ExportPkcs8PrivateKeyPem() + "\n");
        }
    }

    /// <summary>A new authority.</summary>
    public static LoginCa Create(DateTimeOffset now)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=swarm-logins", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign, critical: true));
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, true, 0, critical: true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        return new LoginCa(request.CreateSelfSigned(now - Backdate, now + RootValidity));
    }

    /// <summary>An authority from its PEM forms.</summary>
    public static LoginCa FromPem(ReadOnlySpan<byte> certificatePem, ReadOnlySpan<byte> keyPem) =>
        new(X509Certificate2.CreateFromPem(Encoding.ASCII.GetString(certificatePem), Encoding.ASCII.GetString(keyPem)));

    /// <summary>A certificate that lets <paramref name="name"/> in.</summary>
    public IssuedCertificate IssueClient(string name, TimeSpan validity, DateTimeOffset now) => Issue(name, ClientUse, [], validity, now);

    /// <summary>A certificate for a server with these names and addresses.</summary>
    public IssuedCertificate IssueServer(IReadOnlyList<string> names, DateTimeOffset now) => Issue(names[0], ServerUse, names, _root.NotAfter - now - Backdate, now);

    /// <inheritdoc />
    public void Dispose() => _root.Dispose();

    private IssuedCertificate Issue(string name, Oid use, IReadOnlyList<string> names, TimeSpan validity, DateTimeOffset now)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var subject = new X500DistinguishedNameBuilder();
        subject.AddCommonName(name);
        var request = new CertificateRequest(subject.Build(), key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, critical: true));
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([use], critical: false));
        request.CertificateExtensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromCertificate(_root, true, false));
        if (names.Count > 0)
        {
            request.CertificateExtensions.Add(Alternatives(names));
        }

        var serial = RandomNumberGenerator.GetBytes(SerialLength);
        serial[0] = (byte)(serial[0] & 0x7f | 0x40);
        using var issued = request.Create(_root, now - Backdate, now + validity, serial);
        return new IssuedCertificate(
            issued.SerialNumber, CertificatePem, Encoding.ASCII.GetBytes(issued.ExportCertificatePem() + "\n"), Encoding.ASCII.GetBytes(key.ExportPkcs8PrivateKeyPem() + "\n"));
    }

    private static X509Extension Alternatives(IReadOnlyList<string> names)
    {
        var alternatives = new SubjectAlternativeNameBuilder();
        foreach (var name in names.Distinct())
        {
            if (IPAddress.TryParse(name, out var address))
            {
                alternatives.AddIpAddress(address);
            }
            else
            {
                alternatives.AddDnsName(name);
            }
        }

        return alternatives.Build();
    }
}

/// <summary>A new certificate.</summary>
/// <param name="Serial">Hexadecimal.</param>
/// <param name="RootPem">Who signed it.</param>
/// <param name="CertificatePem">The certificate.</param>
/// <param name="KeyPem">Its key, which nobody else has.</param>
public sealed record IssuedCertificate(string Serial, byte[] RootPem, byte[] CertificatePem, byte[] KeyPem);
