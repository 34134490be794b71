using System.Security.Cryptography;
using Google.Protobuf;
using Grpc.Core;
using SwarmOrleans.Contracts;
using SwarmOrleans.Security;
using SwarmOrleans.Silo.Rpc;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Certificates;

/// <summary>
/// Issues node certificates (CA-3, CA-6). The manager that is asked signs with the cluster's key and stores the node together with its certificate; where the key is
/// with an external authority, or new nodes wait for approval, it stores the request, and <see cref="Loops.CertificateSigningLoop"/> answers it.
/// </summary>
public sealed class NodeCertificateService(ISwarmStore store, SecurityConfig security, IIdSource ids, TimeProvider time) : NodeCA.NodeCABase
{
    private const int Attempts = 10;
    private static readonly TimeSpan LookPeriod = TimeSpan.FromMilliseconds(200);

    /// <inheritdoc />
    public override async Task<IssueNodeCertificateResponse> IssueNodeCertificate(IssueNodeCertificateRequest request, ServerCallContext context)
    {
        if (request.Csr.IsEmpty)
        {
            throw Refused("InvalidArgument: a certificate signing request must be given");
        }

        if (!Enum.IsDefined(request.Availability))
        {
            throw Refused($"availability: unknown value {request.Availability}");
        }

        RequireReadable(request.Csr);
        var caller = CallerContext.Of(context, security);
        var isRenewal = caller is not null && caller.ClusterId == security.Current.Self.ClusterId;
        var newId = ids.NewId();
        for (var attempt = 1; ; attempt++)
        {
            var view = await ReadAsync(context.CancellationToken);
            var node = isRenewal ? Known(view, caller!.NodeId) : Joining(view, newId, request, context);
            node.Certificate = Certify(view.Cluster!, node, request.Csr, isRenewal);

            // The signer must be unchanged when this commits, or a CA rotation would miss the node.
            var transaction = new StoreTransaction().RequireUnchanged(view.Cluster!);
            transaction = view.Find<Node>(node.Id) is null ? transaction.Create(node) : transaction.Update(node);
            var result = await store.CommitAsync(transaction, context.CancellationToken);
            if (result.IsCommitted)
            {
                return new IssueNodeCertificateResponse { NodeId = node.Id, NodeMembership = node.Spec.Membership };
            }

            if (result.Outcome != CommitOutcome.Conflict || attempt == Attempts)
            {
                throw new RpcException(new Status(StatusCode.Unavailable, "cannot store the certificate; try again"));
            }
        }
    }

    /// <inheritdoc />
    public override async Task<NodeCertificateStatusResponse> NodeCertificateStatus(NodeCertificateStatusRequest request, ServerCallContext context)
    {
        if (request.NodeId.Length == 0)
        {
            throw Refused("node_id: must be given");
        }

        while (true)
        {
            var node = store.Current.Find<Node>(request.NodeId) ?? (await ReadAsync(context.CancellationToken)).Find<Node>(request.NodeId)
                ?? throw new RpcException(new Status(StatusCode.NotFound, $"node {request.NodeId} not found"));
            if (node.Certificate?.Status?.State is IssuanceStatus.Types.State.Issued or IssuanceStatus.Types.State.Failed or IssuanceStatus.Types.State.Rotate)
            {
                return new NodeCertificateStatusResponse { Status = node.Certificate.Status, Certificate = node.Certificate };
            }

            // Only an external authority or an approval lets anybody wait; the caller's deadline ends it.
            await Task.Delay(LookPeriod, time, context.CancellationToken);
        }
    }

    private static Node Joining(
        StoreView view, string randomId, IssueNodeCertificateRequest request, ServerCallContext context)
    {
        var cluster = view.Cluster!;
        var tokens = cluster.RootCa.JoinTokens;
        var isManager = JoinToken.AreEqual(request.Token, tokens.Manager);
        if (!isManager && !JoinToken.AreEqual(request.Token, tokens.Worker))
        {
            throw Refused("A valid join token is necessary to join this cluster");
        }

        if (isManager && CallerContext.IsEngine(context))
        {
            throw Refused("a Docker engine cannot be a manager of this swarm: join it with the worker token; managers run swarmd");
        }

        if (CallerContext.IsTooOld(context))
        {
            throw Refused($"this machine runs {OldVersions.Daemon}; install the swarm's version, and join again");
        }

        var role = isManager ? NodeRole.Manager : NodeRole.Worker;
        var id = RepeatedJoins.NodeIdOf(view, request.Csr, role) ?? randomId;
        return view.Find<Node>(id)?.Clone() ?? new Node
        {
            Id = id,
            Role = role,
            Spec = new NodeSpec
            {
                DesiredRole = role,
                Membership = cluster.Spec.JoinApproval ? NodeSpec.Types.Membership.Pending : NodeSpec.Types.Membership.Accepted,
                Availability = request.Availability,
            },
            Status = new NodeStatus { State = NodeStatus.Types.State.Unknown, Addr = CallerContext.AddressOf(context) },
        };
    }

    private static Node Known(StoreView view, string id) => view.Find<Node>(id)?.Clone()
        ?? throw new RpcException(new Status(StatusCode.NotFound, $"node {id} not found when attempting to renew certificate"));

    private Certificate Certify(Cluster cluster, Node node, ByteString csr, bool isRenewal)
    {
        var authority = NodeAuthorities.Of(cluster);
        return authority.CanSign && (isRenewal || node.Spec.Membership == NodeSpec.Types.Membership.Accepted)
            ? NodeAuthorities.Issued(node, csr, authority.Issue(csr.ToByteArray(), node.Id, node.Role, cluster.Id, time.GetUtcNow()))
            : new Certificate
            {
                Role = node.Role,
                Csr = csr,
                Cn = node.Id,
                Status = new IssuanceStatus { State = isRenewal ? IssuanceStatus.Types.State.Renew : IssuanceStatus.Types.State.Pending },
            };
    }

    private static void RequireReadable(ByteString csr)
    {
        try
        {
            CertificateSigningRequest.ReadKey(csr.ToByteArray());
        }
        catch (CryptographicException e)
        {
            throw Refused(e.Message);
        }
    }

    private async Task<StoreView> ReadAsync(CancellationToken cancellationToken)
    {
        try
        {
            var view = await store.ReadAsync(cancellationToken);
            return view.Cluster is null ? throw new RpcException(new Status(StatusCode.Unavailable, "CA signer is still starting")) : view;
        }
        catch (Store.Log.NotLeaderException e)
        {
            throw new RpcException(new Status(StatusCode.Unavailable, e.Message));
        }
    }

    private static RpcException Refused(string message) => new(new Status(StatusCode.InvalidArgument, message));
}
