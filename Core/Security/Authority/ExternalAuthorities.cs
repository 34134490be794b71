using SwarmOrleans.Contracts;

namespace SwarmOrleans.Security;

/// <summary>Selects the external CAs configured for a root (CA-8).</summary>
public static class ExternalAuthorities
{
    /// <summary>Those that sign with the root <paramref name="wantedPem"/>; one without a certificate is taken to sign with the current root.</summary>
    public static IEnumerable<ExternalCA> Of(CAConfig? settings, byte[] currentPem, byte[] wantedPem) => (settings?.ExternalCas ?? [])
        .Where(a => a.Protocol == ExternalCA.Types.CAProtocol.Cfssl)
        .Where(a => RootBundle.AreSame(a.CaCert.IsEmpty ? currentPem : a.CaCert.ToByteArray(), wantedPem));
}
