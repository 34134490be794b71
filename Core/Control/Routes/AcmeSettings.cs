using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Security;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Routes;

/// <summary>What a change of the ACME settings means for the stored keys and certificates.</summary>
internal static class AcmeSettings
{
    /// <summary>Updates the ACME fields of a config that still has the previous spec.</summary>
    /// <exception cref="UseCaseException">A new binding has no key.</exception>
    public static void Apply(IngressConfig config, UpdateIngressRequest request, DateTimeOffset now)
    {
        var previous = config.Spec?.Acme;
        var next = request.Spec.Acme;
        var hmacKey = HmacKeyOf(config, request);
        if (!Equals(previous, next) || !hmacKey.Equals(config.EabHmacKey))
        {
            config.AcmeVersion++;
        }

        config.EabHmacKey = hmacKey;
        if (previous?.Directory != next?.Directory)
        {
            config.DirectoryChangedAt = now.ToTimestamp();
            config.Reissue = false;
        }

        config.Reissue |= request.Reissue;

        // A CA that knows the account's key would ignore the new binding.
        if (next is { EabKeyId.Length: > 0 } && next.EabKeyId != config.AcmeKeyEabId)
        {
            var key = new AcmeKey(ServerCertificate.NewKey());
            config.AcmeKey = key.Pem;
            config.AcmeThumbprint = key.Thumbprint;
            config.AcmeKeyEabId = next.EabKeyId;
        }
    }

    private static ByteString HmacKeyOf(IngressConfig config, UpdateIngressRequest request)
    {
        if (request.Spec.Acme is not { EabKeyId.Length: > 0 } acme)
        {
            return ByteString.Empty;
        }

        if (!request.EabHmacKey.IsEmpty)
        {
            return request.EabHmacKey;
        }

        if (acme.EabKeyId != config.Spec?.Acme?.EabKeyId)
        {
            throw UseCaseException.Invalid("eab_hmac_key: is required with a new key id; pass --acme-eab-key-file");
        }

        return config.EabHmacKey;
    }
}
