using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Security;

/// <summary>
/// Recovers from a certificate that is not valid now (CA-12), with which a node cannot ask anyone for another. A
/// manager renews an expired one with the CA's key. Otherwise the node says what to do, and waits for its clock.
/// </summary>
/// <param name="identity">The node's identity.</param>
/// <param name="findAuthority">
/// On a manager, the CA in its copy of the cluster's state. It throws <see cref="InvalidDataException"/> if there is
/// none that this node may use.
/// </param>
/// <param name="time">Clock.</param>
/// <param name="logger">Log.</param>
public sealed partial class CertificateKeeper(
    IdentityUpdater identity,
    Func<CancellationToken, Task<NodeAuthority>> findAuthority,
    TimeProvider time,
    ILogger logger)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(2);

    // Finding the CA can mean reading the whole Raft log.
    private static readonly TimeSpan RenewalPause = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan LogPause = TimeSpan.FromMinutes(5);

    private long? _triedAt;
    private long? _loggedAt;
    private bool _isUnreported;

    /// <summary>Returns when the certificate is valid.</summary>
    public async Task WaitUntilValidAsync(CancellationToken cancellationToken)
    {
        while (!await TryRecoverAsync(cancellationToken))
        {
            Advise();
            await time.DelayAsync(Period, cancellationToken);
        }

        if (_loggedAt is not null)
        {
            _loggedAt = null;
            LogValid(logger);
        }
    }

    /// <summary>One attempt. True if the certificate is valid afterwards.</summary>
    public async Task<bool> TryRecoverAsync(CancellationToken cancellationToken)
    {
        if (IsValid())
        {
            return true;
        }

        identity.Reload();
        var hasExpired = time.GetUtcNow() >= identity.Current.Validity.End;
        if (hasExpired && identity.Current.Self.Role == NodeRole.Manager && HasPassed(_triedAt, RenewalPause))
        {
            await TryRenewAsync(cancellationToken);
        }

        return IsValid();
    }

    /// <summary>Watches a running node, whose clock can jump, until cancelled.</summary>
    public async Task RunAsync(CertificateRenewer renewer, CancellationToken cancellationToken)
    {
        while (true)
        {
            await WaitUntilValidAsync(cancellationToken);
            identity.SaveRootIfUnsaved();
            if (_isUnreported)
            {
                // The cluster's record of the node has the expired certificate until the managers issue one.
                _isUnreported = false;
                renewer.RequestForSameKey();
            }

            await time.DelayAsync(Period, cancellationToken);
        }
    }

    private bool IsValid() => identity.Current.Validity.Contains(time.GetUtcNow());

    private bool HasPassed(long? since, TimeSpan pause) => since is null || time.GetElapsedTime(since.Value) >= pause;

    private async Task TryRenewAsync(CancellationToken cancellationToken)
    {
        try
        {
            identity.RenewWith(await findAuthority(cancellationToken));
            _triedAt = null;
            _isUnreported = true;
            LogRenewed(logger, identity.Current.Validity.End);
        }
        catch (Exception e) when (e is InvalidDataException or IOException or CryptographicException)
        {
            _triedAt = time.GetTimestamp();
            LogNotRenewed(logger, e.Message);
        }
    }

    private void Advise()
    {
        if (HasPassed(_loggedAt, LogPause) && CertificateAdvice.For(identity.Current, time.GetUtcNow()) is { } advice)
        {
            _loggedAt = time.GetTimestamp();
            LogInvalid(logger, advice);
        }
    }

    [LoggerMessage(8010, LogLevel.Error, "cannot connect to other nodes: {Advice}")]
    private static partial void LogInvalid(ILogger logger, string advice);

    [LoggerMessage(8011, LogLevel.Information, "this node's certificate is valid again")]
    private static partial void LogValid(ILogger logger);

    [LoggerMessage(8012, LogLevel.Warning,
        "this manager's certificate had expired; renewed it with the CA's key until {End:u}")]
    private static partial void LogRenewed(ILogger logger, DateTimeOffset end);

    [LoggerMessage(8013, LogLevel.Warning, "this manager cannot renew its expired certificate: {Reason}")]
    private static partial void LogNotRenewed(ILogger logger, string reason);
}
