using SwarmOrleans.Contracts;

namespace SwarmOrleans.Security;

/// <summary>An external CA that holds the cluster's root key.</summary>
public interface IExternalSigner
{
    /// <summary>Certifies a node's key.</summary>
    /// <param name="urls">Authorities to ask, one after the other.</param>
    /// <param name="rootPem">The root that they sign with; they may also show a certificate of it themselves.</param>
    /// <param name="csrPem">The node's request.</param>
    /// <param name="subject">The node's identity.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <returns>The certificate, PEM.</returns>
    /// <exception cref="ExternalAuthorityException">None did.</exception>
    Task<byte[]> SignAsync(IReadOnlyList<string> urls, byte[] rootPem, byte[] csrPem, PeerIdentity subject, CancellationToken cancellationToken);

    /// <summary>Has the authorities certify the key of a new root.</summary>
    /// <exception cref="ExternalAuthorityException">None did.</exception>
    Task<byte[]> CrossSignAsync(IReadOnlyList<string> urls, byte[] rootPem, RootCa newRoot, CancellationToken cancellationToken);

    /// <summary>Null when the authority answers with a certificate of that root, else why not.</summary>
    Task<string?> CheckAsync(string url, byte[] rootPem, CancellationToken cancellationToken);
}

/// <summary>An external CA failed to sign a certificate.</summary>
/// <param name="message">Why not.</param>
/// <param name="isFinal">True when it has refused: asking again cannot help.</param>
/// <param name="inner">The cause.</param>
public sealed class ExternalAuthorityException(string message, bool isFinal, Exception? inner = null) : Exception(message, inner)
{
    /// <summary>True when asking again cannot help.</summary>
    public bool IsFinal { get; } = isFinal;
}
