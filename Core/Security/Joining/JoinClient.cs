using System.Security.Cryptography;
using Grpc.Core;
using Grpc.Net.Client;
using SwarmOrleans.Contracts;
using SwarmOrleans.Utilities.Retries;

namespace SwarmOrleans.Security;

/// <summary>Joins a new node to the cluster (CA-3): fetches the root CA, checks it against the token, and asks for a certificate.</summary>
public sealed class JoinClient(TimeProvider time)
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(5);

    // Once a manager has accepted the connection, either machine may only be slow. Each timeout doubles the next one.
    private static readonly Backoff CallTimeouts = new(TimeSpan.FromSeconds(15), TimeSpan.FromSeconds(60));
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);
    private const int Attempts = 5;

    /// <summary>Called with the new node's id when it has to wait for approval.</summary>
    public Action<string>? OnApprovalNeeded { get; init; }

    /// <summary>Gives a state directory an identity, unless it has one: a node that starts again with the same settings is who it was.</summary>
    /// <param name="state">The node's state directory.</param>
    /// <param name="addresses">host:port of managers; one that answers is enough.</param>
    /// <param name="token">The join token; may be empty where there is an identity.</param>
    /// <param name="availability">The initial availability of a new node.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <exception cref="JoinException">It could not join, or is of another cluster than the token.</exception>
    /// <exception cref="NodeLockedException">The node is locked.</exception>
    public async Task EnsureIdentityAsync(
        StateDirectory state, IReadOnlyList<string> addresses, string token, NodeSpec.Types.Availability availability, CancellationToken cancellationToken)
    {
        var keyFile = new JoinKeyFile(state.Path);
        if (!state.HasIdentity)
        {
            var joined = await JoinAsync(addresses, token, availability, keyFile.LoadOrCreate, cancellationToken);

            // Before the identity: a node that restarts without join addresses must still find its managers.
            if (!new ManagersFile(state.ManagersFile).TrySave(addresses.Select(a => ("", a))))
            {
                throw new IOException($"cannot write {state.ManagersFile}");
            }

            if (!HintFile.TrySave(JoinRecord.FileOf(state.Path), joined.Through, HintJson.Strict.JoinRecord))
            {
                throw new IOException($"cannot write {JoinRecord.FileOf(state.Path)}");
            }

            state.SaveIdentity(joined.CertificatePem, joined.KeyPem, joined.RootPem);
        }
        else if (token.Length > 0 && !JoinToken.Matches(token, state.LoadNearestIdentity(time.GetUtcNow()).RootPem))
        {
            // A state directory belongs to one cluster; joining another with it would mix them up.
            throw new JoinException(
                $"state directory {state.Path} belongs to another cluster than the join token; "
                + "use another directory, or run swarmd leave first",
                isFinal: true);
        }

        keyFile.Delete();
    }

    /// <summary>Joins and gives what is to be stored.</summary>
    /// <param name="addresses">host:port of managers; one that answers is enough.</param>
    /// <param name="token">The join token.</param>
    /// <param name="availability">The node's initial availability.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <exception cref="JoinException">The token is wrong, or no attempt succeeded.</exception>
    public Task<JoinResult> JoinAsync(
        IReadOnlyList<string> addresses, string token, NodeSpec.Types.Availability availability, CancellationToken cancellationToken)
    {
        var request = CertificateSigningRequest.Create();
        return JoinAsync(addresses, token, availability, () => request, cancellationToken);
    }

    private static bool IsTimeout(RpcException failure) => failure.StatusCode == StatusCode.DeadlineExceeded;

    private static string CauseOf(RpcException failure, TimeSpan timeout)
    {
        if (IsTimeout(failure))
        {
            return $"it has accepted the connection, but not answered within {timeout.TotalSeconds} s";
        }

        var cause = failure.Status.DebugException?.GetBaseException().Message ?? failure.Status.Detail;
        return cause.Length > 0 ? cause : $"the call ended with the status {failure.StatusCode}";
    }

    private async Task<JoinResult> JoinAsync(
        IReadOnlyList<string> addresses,
        string token,
        NodeSpec.Types.Availability availability,
        Func<CertificateSigningRequest> requestOf,
        CancellationToken cancellationToken)
    {
        try
        {
            JoinToken.ParseDigest(token);
        }
        catch (FormatException e)
        {
            throw new JoinException(e.Message, isFinal: true, e);
        }

        var timeout = CallTimeouts.First;
        for (var attempt = 1; ; attempt++)
        {
            var failures = new List<RpcException>();
            foreach (var address in addresses)
            {
                try
                {
                    return await TryAsync(address, token, availability, requestOf, timeout, cancellationToken);
                }
                catch (RpcException e) when (e.StatusCode == StatusCode.InvalidArgument)
                {
                    throw new JoinException($"{address} rejected the join request: {e.Status.Detail}", isFinal: true, e);
                }
                catch (RpcException e) when (!cancellationToken.IsCancellationRequested)
                {
                    failures.Add(e);
                }
            }

            var hasTimedOut = failures.Exists(IsTimeout);
            if (attempt == Attempts || (hasTimedOut && timeout >= CallTimeouts.Max))
            {
                var causes = addresses.Zip(failures, (a, e) => $"manager {a} cannot be reached: {CauseOf(e, timeout)}");
                throw new JoinException(string.Join("; ", causes), isFinal: false, failures[0]);
            }

            timeout = hasTimedOut ? CallTimeouts.After(timeout) : timeout;
            await Task.Delay(Pause, time, cancellationToken);
        }
    }

    // The cluster's roots, which must be those that the token pins.
    private async Task<byte[]> DownloadRootAsync(
        GrpcChannel channel, string token, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var deadline = time.GetUtcNow().UtcDateTime + timeout;
        var response = await new CA.CAClient(channel).GetRootCACertificateAsync(
            new GetRootCACertificateRequest(), deadline: deadline, cancellationToken: cancellationToken);
        var root = response.Certificate.ToByteArray();
        if (!JoinToken.Matches(token, root))
        {
            throw new JoinException("remote CA does not match fingerprint: the join token belongs to another cluster or predates a CA rotation", isFinal: true);
        }

        try
        {
            RootBundle.Parse(root, time.GetUtcNow());
            return root;
        }
        catch (InvalidDataException e)
        {
            throw new JoinException($"{channel.Target} has no valid root CA: {e.Message}", isFinal: true, e);
        }
    }

    // A manager of 0.6.0 or later refuses this call, since the node has no certificate yet. An older one lacks it.
    private async Task RequireRecentManagerAsync(
        GrpcChannel channel, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var options = new CallOptions(null, time.GetUtcNow().UtcDateTime + timeout, cancellationToken);
        try
        {
            await new ManagerGroups.ManagerGroupsClient(channel).CompareGroupsAsync(new(), options);
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unimplemented)
        {
            throw new JoinException(
                $"the manager at {channel.Target} runs {OldVersions.Daemon}, or is Docker's own; "
                + "upgrade that swarm or take it over before this machine joins",
                isFinal: true,
                e);
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.PermissionDenied)
        {
            // The manager knows the call.
        }
    }

    private async Task<JoinResult> TryAsync(
        string address,
        string token,
        NodeSpec.Types.Availability availability,
        Func<CertificateSigningRequest> requestOf,
        TimeSpan timeout,
        CancellationToken cancellationToken)
    {
        using var contact = new TrustBootstrap(address, ConnectTimeout, time);
        var root = await DownloadRootAsync(contact.Channel, token, timeout, cancellationToken);
        if (!contact.Trust(root))
        {
            throw new RpcException(new Status(StatusCode.Unavailable, "the server is not a manager of the cluster"));
        }

        await RequireRecentManagerAsync(contact.Channel, timeout, cancellationToken);
        var request = requestOf();
        var client = new CertificateClient(
            new OneManager(address, contact.Channel.CreateCallInvoker()), time, new Random(RandomNumberGenerator.GetInt32(int.MaxValue)))
        {
            OnApprovalNeeded = OnApprovalNeeded,
            CallDeadline = timeout,
        };
        var certificate = await client.RequestAsync(request, token, availability, remoteOnly: true, cancellationToken);
        return new JoinResult(certificate, request.KeyPem, root)
        {
            Through = new JoinRecord(contact.ServerId, address, contact.ServerIp),
        };
    }

    // The only one that a new node knows: it is asked again for a while when it goes away before it has answered.
    private sealed class OneManager(string address, CallInvoker invoker) : IAuthoritySource, IAuthorityLink
    {
        private int _left = 2 * Attempts;

        public string Address => address;

        public CallInvoker Invoker => invoker;

        public IAuthorityLink PickAuthority(bool remoteOnly)
        {
            if (_left-- <= 0)
            {
                throw new RpcException(new Status(StatusCode.Unavailable, "it took the request, then went away"));
            }

            return this;
        }

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}

/// <summary>A new node's identity, to be stored.</summary>
/// <param name="CertificatePem">Its certificate.</param>
/// <param name="KeyPem">Its key.</param>
/// <param name="RootPem">The cluster's root.</param>
public sealed record JoinResult(byte[] CertificatePem, string KeyPem, byte[] RootPem)
{
    internal JoinRecord? Through { get; init; }
}
