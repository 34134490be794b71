using Google.Protobuf;
using Grpc.Core;
using SwarmOrleans.Contracts;
using SwarmOrleans.Utilities.Retries;

namespace SwarmOrleans.Security;

/// <summary>Asks managers to certify a key, and waits for the certificate: with an external authority that may take a while (CA-3).</summary>
public sealed class CertificateClient(IAuthoritySource managers, TimeProvider time, Random random)
{
    private static readonly Backoff Polls = new(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(30));

    /// <summary>Called with the node's id when it has to wait for approval.</summary>
    public Action<string>? OnApprovalNeeded { get; init; }

    /// <summary>The timeout of each call.</summary>
    public TimeSpan CallDeadline { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The certificate for the key of <paramref name="request"/>, with the intermediates above it, PEM.</summary>
    /// <param name="request">The key and its request.</param>
    /// <param name="token">The join token; empty for a node that shows its certificate.</param>
    /// <param name="availability">The initial availability of a new node.</param>
    /// <param name="remoteOnly">True to leave out the manager in this node.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <exception cref="RpcException">The manager that was asked refused, or could not be reached.</exception>
    /// <exception cref="JoinException">No manager is known, or the authority has refused the request.</exception>
    public async Task<byte[]> RequestAsync(
        CertificateSigningRequest request,
        string token,
        NodeSpec.Types.Availability availability,
        bool remoteOnly,
        CancellationToken cancellationToken)
    {
        var link = Pick(remoteOnly);
        try
        {
            var issued = await new NodeCA.NodeCAClient(link.Invoker).IssueNodeCertificateAsync(
                new IssueNodeCertificateRequest { Csr = ByteString.CopyFrom(request.CsrPem), Token = token, Availability = availability },
                Options(cancellationToken));
            var isNew = token.Length > 0;
            if (isNew && issued.NodeMembership == NodeSpec.Types.Membership.Pending)
            {
                OnApprovalNeeded?.Invoke(issued.NodeId);
            }

            for (var polls = 0; ; polls++)
            {
                if (await PollAsync(link.Invoker, issued.NodeId, isNew, request, cancellationToken) is not { } answer)
                {
                    // The request is stored: any other manager can say what became of it.
                    await link.DisposeAsync();
                    link = Pick(remoteOnly: true);
                }
                else if (answer.Length > 0)
                {
                    return answer;
                }

                await time.DelayAsync(Polls.JitteredAt(polls, random), cancellationToken);
            }
        }
        finally
        {
            await link.DisposeAsync();
        }
    }

    // Empty while there is nothing yet; null when the manager cannot be asked.
    private async Task<byte[]?> PollAsync(
        CallInvoker invoker, string nodeId, bool isNew, CertificateSigningRequest request, CancellationToken cancellationToken)
    {
        try
        {
            var status = await new NodeCA.NodeCAClient(invoker).NodeCertificateStatusAsync(
                new NodeCertificateStatusRequest { NodeId = nodeId }, Options(cancellationToken));
            if (!status.Certificate.Csr.Span.SequenceEqual(request.CsrPem))
            {
                return [];
            }

            return status.Status.State switch
            {
                IssuanceStatus.Types.State.Issued or IssuanceStatus.Types.State.Rotate => status.Certificate.Certificate_.ToByteArray(),
                IssuanceStatus.Types.State.Failed => throw new JoinException($"the certificate request failed: {status.Status.Err}", isFinal: true),
                _ => [],
            };
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.DeadlineExceeded)
        {
            // The call waits for the certificate; ask again.
            return [];
        }
        catch (RpcException e) when (isNew && e.StatusCode == StatusCode.NotFound)
        {
            throw new JoinException("the join request was rejected: an operator removed the pending node", isFinal: true, e);
        }
        catch (RpcException) when (!cancellationToken.IsCancellationRequested)
        {
            return null;
        }
    }

    private IAuthorityLink Pick(bool remoteOnly) =>
        managers.PickAuthority(remoteOnly) ?? throw new JoinException("cannot request a certificate: no manager address is known", isFinal: false);

    private CallOptions Options(CancellationToken cancellationToken) =>
        new(deadline: time.GetUtcNow().UtcDateTime + CallDeadline, cancellationToken: cancellationToken);
}
