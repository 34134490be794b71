using Google.Protobuf;
using Grpc.Core;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Security;

/// <summary>
/// Renews the node's key and certificate (CA-6) before expiry, on CA rotation and on a role change. <see cref="SecurityConfig.WaitForChangeAsync"/> signals
/// each renewal.
/// </summary>
public sealed partial class CertificateRenewer(
    IdentityUpdater identity, IAuthoritySource managers, TimeProvider time, Random random, ILogger<CertificateRenewer> logger)
{
    // The change that asked for it may have more parts: a role is wished for before it is given.
    private static readonly TimeSpan Settling = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan RenewalTimeout = TimeSpan.FromMinutes(2);

    // Timers cannot wait for as long as a certificate lasts.
    private static readonly TimeSpan LongestWait = TimeSpan.FromDays(1);

    // A renewal that is this late follows a time without power, or a jump of the clock.
    private static readonly TimeSpan Overdue = TimeSpan.FromHours(1);

    // By a clock that is far ahead of the issuer's, each new certificate is due at once.
    private static readonly TimeSpan ShortestInterval = TimeSpan.FromMinutes(5);

    private readonly CertificateClient _client = new(managers, time, random);
    private readonly ILogger _logger = logger;
    private readonly AsyncSignal _asked = new();
    private readonly Lock _lock = new();
    private bool _isAsked;
    private bool _needsNewKey;
    private bool _isForSameKey;
    private long? _renewedAt;
    private NodeRole? _expected;
    private int _failures;
    private ByteString _rotated = ByteString.Empty;
    private ByteString _refusedRoot = ByteString.Empty;
    private (NodeRole Desired, NodeRole Observed)? _roles;
    private (NodeIdentity? Of, DateTimeOffset At) _due;

    /// <summary>Renews soon, whatever the certificate's age.</summary>
    /// <param name="expected">The role that the new certificate must have: until it has, more are asked for, with growing pauses.</param>
    public void Request(NodeRole? expected = null)
    {
        lock (_lock)
        {
            (_isAsked, _expected, _failures) = (true, expected ?? _expected, 0);
            _needsNewKey = true;
        }

        _asked.Set();
    }

    /// <summary>Renews soon, and keeps the key, so that its earlier certificates stay usable.</summary>
    internal void RequestForSameKey()
    {
        lock (_lock)
        {
            _isAsked = true;
            _isForSameKey = true;
            _failures = 0;
        }

        _asked.Set();
    }

    /// <summary>Looks for what the cluster wants of this node: other trusted roots, another role, or another certificate.</summary>
    public void Observe(SessionMessage message)
    {
        ObserveRoot(message.RootCA);
        if (message.Node is not { } node)
        {
            return;
        }

        ObserveRole(node.Spec?.DesiredRole ?? node.Role, node.Role);
        if (node.Certificate is { Status.State: IssuanceStatus.Types.State.Rotate } certificate && certificate.Certificate_ != _rotated)
        {
            // Messages repeat it until the new certificate is stored.
            _rotated = certificate.Certificate_;
            Request();
        }
    }

    /// <summary>Runs until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var pause = Next();
            var wait = pause < LongestWait ? pause : LongestWait;
            if (!await _asked.WaitAsync(wait, time, cancellationToken) && wait == pause)
            {
                await TryAsync(cancellationToken);
            }
        }
    }

    private void ObserveRoot(ByteString root)
    {
        if (root.IsEmpty || root == _refusedRoot)
        {
            return;
        }

        try
        {
            if (identity.AdoptRoot(root.ToByteArray()))
            {
                LogRootAdopted();
            }
        }
        catch (InvalidDataException e)
        {
            // Messages repeat it.
            _refusedRoot = root;
            LogRootRefused(e.Message);
        }
    }

    private void ObserveRole(NodeRole desired, NodeRole observed)
    {
        if (desired == identity.Current.Self.Role)
        {
            _roles = null;
            lock (_lock)
            {
                _expected = null;
            }
        }
        else if (_roles != (desired, observed))
        {
            _roles = (desired, observed);
            Request(desired);
        }
    }

    private TimeSpan Next()
    {
        var current = identity.Current;
        if (_due.Of != current)
        {
            _due = (current, RenewalTimes.Draw(current.Certificate.NotBefore, current.Certificate.NotAfter, random));
        }

        lock (_lock)
        {
            return _failures > 0 ? RenewalTimes.Backoff(_failures, random)
                : _isAsked ? Settling
                : UntilDue();
        }
    }

    private TimeSpan UntilDue()
    {
        var untilDue = _due.At - time.GetUtcNow();
        var untilAllowed = _renewedAt is { } at ? ShortestInterval - time.GetElapsedTime(at) : TimeSpan.Zero;
        return TimeSpan.FromTicks(Math.Max(0, Math.Max(untilDue.Ticks, untilAllowed.Ticks)));
    }

    // If the clock is wrong, the new certificate is not yet valid after its correction, and the present one is needed.
    private CertificateSigningRequest CreateRequest()
    {
        if (time.GetUtcNow() < identity.Current.Validity.Begin)
        {
            throw new InvalidDataException("the present certificate is not yet valid; correct the clock");
        }

        bool keepsKey;
        lock (_lock)
        {
            keepsKey = !_needsNewKey && (_isForSameKey || time.GetUtcNow() - _due.At > Overdue);
        }

        return keepsKey ? CertificateSigningRequest.For(identity.Current.KeyPem) : CertificateSigningRequest.Create();
    }

    private async Task TryAsync(CancellationToken cancellationToken)
    {
        bool remoteOnly;
        lock (_lock)
        {
            (_isAsked, remoteOnly) = (false, _failures % 2 == 1);
        }

        try
        {
            using var limit = new CancellationTokenSource(RenewalTimeout, time);
            using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, limit.Token);
            var request = CreateRequest();
            identity.Renew(await _client.RequestAsync(request, "", NodeSpec.Types.Availability.Active, remoteOnly, ending.Token), request.KeyPem);
            LogRenewed(NodeRoleNames.Of(identity.Current.Self.Role), identity.Current.Certificate.NotAfter);
            End(isRenewed: true);
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested
            && e is RpcException or JoinException or InvalidDataException or IOException or OperationCanceledException)
        {
            LogNotRenewed(e is RpcException rpc ? rpc.Status.Detail : e.Message);
            End(isRenewed: false);
        }
    }

    private void End(bool isRenewed)
    {
        lock (_lock)
        {
            if (isRenewed && (_expected is null || _expected == identity.Current.Self.Role))
            {
                (_expected, _failures) = (null, 0);
                _needsNewKey &= _isAsked;
                _isForSameKey &= _isAsked;
                _renewedAt = time.GetTimestamp();
            }
            else if (!_isAsked)
            {
                _failures++;
            }
        }
    }

    [LoggerMessage(8001, LogLevel.Information, "certificate renewed: {Role} until {End}")]
    private partial void LogRenewed(string role, DateTime end);

    [LoggerMessage(8002, LogLevel.Warning, "certificate renewal failed: {Reason}")]
    private partial void LogNotRenewed(string reason);

    [LoggerMessage(8003, LogLevel.Information, "now trusting the cluster's new root CA")]
    private partial void LogRootAdopted();

    [LoggerMessage(8004, LogLevel.Warning, "rejected the root CA sent by a manager: {Reason}")]
    private partial void LogRootRefused(string reason);
}
