using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Contracts;
using SwarmOrleans.Security;
using SwarmOrleans.Silo.Loops;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Certificates;

/// <summary>
/// Gets certificates for the nodes that wait for one: those that have just been accepted, and all where the cluster's key is with an external authority (CA-8).
/// One that does not answer delays them and loses none: they are asked for again.
/// </summary>
public sealed partial class CertificateSigningLoop(ISwarmStore store, IExternalSigner external, TimeProvider time, ILogger<CertificateSigningLoop> logger) : ILeaderLoop
{
    private static readonly TimeSpan AuthorityPause = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ConflictPause = TimeSpan.FromMilliseconds(100);

    private readonly ILogger _logger = logger;

    /// <inheritdoc />
    public async Task RunAsync(long term, CancellationToken cancellationToken)
    {
        while (true)
        {
            // Only the version outlasts the wait: a view would keep all that is removed meanwhile in memory.
            var version = store.Current.Version;
            if (await SignAllAsync(store.Current.All<Node>().Where(IsWaiting), term, cancellationToken) is { } pause)
            {
                await time.DelayAsync(pause, cancellationToken);
            }
            else
            {
                await WaitForRequestAsync(version, cancellationToken);
            }
        }
    }

    private async Task WaitForRequestAsync(ulong version, CancellationToken cancellationToken)
    {
        try
        {
            await foreach (var batch in store.WatchAsync(version, [ObjectKind.Node], cancellationToken))
            {
                if (batch.Changes.Any(c => c.Kind == ObjectKind.Node && c.New is Node node && IsWaiting(node)))
                {
                    return;
                }
            }
        }
        catch (CompactedException)
        {
            // Changes were missed: look at all nodes again.
        }
    }

    // When to try again what is left; null when nothing is.
    private async Task<TimeSpan?> SignAllAsync(IEnumerable<Node> waiting, long term, CancellationToken cancellationToken)
    {
        TimeSpan? again = null;
        foreach (var node in waiting)
        {
            var answered = node.Clone();
            try
            {
                var pem = await SignAsync(node, cancellationToken);
                answered.Certificate = NodeAuthorities.Issued(node, node.Certificate.Csr, pem);
            }
            catch (Exception e) when (e is CryptographicException or ExternalAuthorityException { IsFinal: true })
            {
                answered.Certificate.Status = new IssuanceStatus { State = IssuanceStatus.Types.State.Failed, Err = e.Message };
            }
            catch (ExternalAuthorityException e)
            {
                // The others would wait for the same authority.
                LogNotSigned(node.Id, e.Message);
                return AuthorityPause;
            }

            if (!(await store.CommitAsync(new StoreTransaction().UnderTerm(term).Update(answered), cancellationToken)).IsCommitted)
            {
                again = ConflictPause;
            }
        }

        return again;
    }

    private async Task<byte[]> SignAsync(Node node, CancellationToken cancellationToken)
    {
        var cluster = store.Current.Cluster!;
        var authority = NodeAuthorities.Of(cluster);
        var csr = node.Certificate.Csr.ToByteArray();
        return authority.CanSign
            ? authority.Issue(csr, node.Id, node.Role, cluster.Id, time.GetUtcNow())
            : authority.WithIntermediates(await external.SignAsync(
                authority.ExternalUrls, authority.RootPem, csr, new PeerIdentity(node.Id, node.Role, cluster.Id), cancellationToken));
    }

    private static bool IsWaiting(Node node) => !node.WaitsForApproval()
        && node.Certificate?.Status?.State is IssuanceStatus.Types.State.Pending or IssuanceStatus.Types.State.Renew;

    [LoggerMessage(5050, LogLevel.Warning, "cannot issue a certificate for node {NodeId} yet: {Reason}")]
    private partial void LogNotSigned(string nodeId, string reason);
}
