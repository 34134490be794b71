using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Security;

/// <summary>
/// The current signer of node certificates (CA-7): the cluster's key or an external CA. During CA rotation the new key signs, and each leaf includes a cross-
/// signed certificate so that nodes with only the old root trust it.
/// </summary>
public sealed class NodeAuthority
{
    private readonly RootCa? _signer;
    private readonly byte[] _intermediates;

    private NodeAuthority(byte[] rootPem, RootCa? signer, byte[] intermediates)
    {
        RootPem = rootPem;
        _signer = signer;
        _intermediates = intermediates;
    }

    /// <summary>The root whose key signs, or is to sign: the new one during a rotation.</summary>
    public byte[] RootPem { get; }

    /// <summary>URLs of the external authorities that sign with <see cref="RootPem"/>; if there are any, the cluster's own key is not used.</summary>
    public IReadOnlyList<string> ExternalUrls { get; private init; } = [];

    /// <summary>How long node certificates last.</summary>
    public TimeSpan Validity { get; private init; } = RootCa.DefaultNodeValidity;

    /// <summary>True when this process can certify by itself.</summary>
    public bool CanSign => _signer is not null && ExternalUrls.Count == 0;

    /// <summary>Reads it from the cluster.</summary>
    /// <exception cref="CryptographicException">The stored CA is invalid.</exception>
    public static NodeAuthority Of(Cluster cluster)
    {
        var root = cluster.RootCa;
        var (certificate, key, intermediates) = root.RootRotation is { } rotation
            ? (rotation.CaCert, rotation.CaKey, rotation.CrossSignedCaCert)
            : (root.CaCert, root.CaKey, root.BridgeCaCert);
        var wanted = certificate.ToByteArray();
        var settings = cluster.Spec?.CaConfig;
        return new NodeAuthority(wanted, key.IsEmpty ? null : RootCa.FromPem(wanted, key.ToByteArray()), intermediates.ToByteArray())
        {
            ExternalUrls = [.. ExternalAuthorities.Of(settings, root.CaCert.ToByteArray(), wanted).Select(a => a.Url)],
            Validity = settings?.NodeCertExpiry?.ToTimeSpan() ?? RootCa.DefaultNodeValidity,
        };
    }

    /// <summary>Puts an authority together and checks that it is one: the key is the signer's, and the signer leads to a root.</summary>
    /// <param name="rootPem">The trusted roots.</param>
    /// <param name="signerPem">The certificate whose key signs.</param>
    /// <param name="keyPem">The key.</param>
    /// <param name="intermediatesPem">From a certificate of the signer's key up to the root; empty when the signer is a root.</param>
    /// <param name="now">When all must be valid.</param>
    /// <exception cref="InvalidDataException">It is not; the message names the rule.</exception>
    public static NodeAuthority Create(byte[] rootPem, byte[] signerPem, byte[] keyPem, byte[] intermediatesPem, DateTimeOffset now)
    {
        var roots = RootBundle.Parse(rootPem, now);
        var intermediates = RootBundle.Read(intermediatesPem);
        foreach (var certificate in intermediates)
        {
            RootBundle.RequireStrong(certificate);
        }

        var signer = Signer(signerPem, keyPem);
        var top = intermediates.Count > 0 ? intermediates[0] : signer.Certificate;
        if (!top.PublicKey.ExportSubjectPublicKeyInfo().AsSpan().SequenceEqual(signer.Certificate.PublicKey.ExportSubjectPublicKeyInfo()))
        {
            throw new InvalidDataException("the first intermediate certificate does not match the signing key");
        }

        return !roots.Contains(top) && CertificateChains.Verify(top, intermediates, roots, now) is { } failure
            ? throw new InvalidDataException($"the signing certificate does not chain to the root: {failure}")
            : new NodeAuthority(rootPem, signer, intermediatesPem);
    }

    /// <summary>Certifies a node's key: the leaf with the certificates that lead to the old root, PEM.</summary>
    /// <exception cref="CryptographicException">The request cannot be decoded, or there is no key here.</exception>
    public byte[] Issue(byte[] csrPem, string nodeId, NodeRole role, string clusterId, DateTimeOffset now) =>
        _signer is { } signer
            ? WithIntermediates(signer.Issue(csrPem, nodeId, role, clusterId, Validity, now))
            : throw new CryptographicException("no valid signer for the root CA found: its key is held by an external CA");

    /// <summary>Adds to a leaf what leads from it to the old root.</summary>
    public byte[] WithIntermediates(byte[] leafPem) => [.. leafPem, .. _intermediates];

    private static RootCa Signer(byte[] signerPem, byte[] keyPem)
    {
        try
        {
            var signer = RootCa.FromPem(signerPem, keyPem);
            RootBundle.RequireStrong(signer.Certificate);
            return signer;
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            throw new InvalidDataException($"certificate key mismatch, or the key cannot be read: {e.Message}", e);
        }
    }
}
