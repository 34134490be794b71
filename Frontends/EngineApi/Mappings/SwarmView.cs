using System.Security.Cryptography.X509Certificates;
using Google.Protobuf;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.EngineApi.Mappings;

/// <summary>The cluster and the issuer details of its root certificate.</summary>
internal sealed record SwarmView(Cluster Cluster, NodeTLSInfo TlsInfo)
{
    public static SwarmView Of(Cluster cluster)
    {
        // During a rotation the certificate that nodes are to trust is the next one.
        var certificate = cluster.RootCa.RootRotation?.CaCert ?? cluster.RootCa.CaCert;
        using var root = X509Certificate2.CreateFromPem(certificate.ToStringUtf8());
        return new SwarmView(cluster, new NodeTLSInfo
        {
            TrustRoot = certificate,
            CertIssuerSubject = ByteString.CopyFrom(root.SubjectName.RawData),
            CertIssuerPublicKey = ByteString.CopyFrom(root.PublicKey.ExportSubjectPublicKeyInfo()),
        });
    }
}
