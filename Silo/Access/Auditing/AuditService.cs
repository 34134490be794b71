using Grpc.Core;
using SwarmOrleans.Contracts;
using SwarmOrleans.Silo.Group;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Auditing;

/// <summary>The audit log over gRPC.</summary>
internal sealed class AuditService(AuditLog log, ISwarmStore store, PeerChannels peers, TimeProvider time) : Audit.AuditBase
{
    private const int MaxRecords = 10_000;

    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(10);

    public override async Task<AddAuditRecordResponse> AddAuditRecord(AuditRecord request, ServerCallContext context)
    {
        await log.AddAsync(request);
        return new AddAuditRecordResponse();
    }

    public override async Task<ListAuditRecordsResponse> ListAuditRecords(ListAuditRecordsRequest request, ServerCallContext context)
    {
        if (request.Limit is < 1 or > MaxRecords)
        {
            throw new RpcException(new Status(StatusCode.InvalidArgument, $"limit: must be 1 to {MaxRecords}"));
        }

        var others = await Task.WhenAll(store.Current.All<Manager>().Where(m => !request.ThisManagerOnly && m.Id != store.ManagerId)
            .Select(m => AskAsync(m, new ListAuditRecordsRequest(request) { ThisManagerOnly = true }, context.CancellationToken)));
        return new ListAuditRecordsResponse
        {
            Records = { (await log.ListAsync(request)).Concat(others.SelectMany(o => o.Records)).OrderByDescending(r => r.Time).Take(request.Limit) },
            Warnings = { others.SelectMany(o => o.Warnings) },
        };
    }

    private async Task<ListAuditRecordsResponse> AskAsync(Manager manager, ListAuditRecordsRequest request, CancellationToken cancellationToken)
    {
        try
        {
            return await new Audit.AuditClient(peers.To(manager.Addr))
                .ListAuditRecordsAsync(request, deadline: time.GetUtcNow().UtcDateTime + CallTimeout, cancellationToken: cancellationToken);
        }
        catch (RpcException e) when (!cancellationToken.IsCancellationRequested)
        {
            var name = store.Current.Find<Node>(manager.Id)?.Description?.Hostname ?? manager.Id;
            var reason = $"it did not answer ({e.StatusCode})";
            return new ListAuditRecordsResponse { Warnings = { $"the records of manager {name} are missing: {reason}" } };
        }
    }
}
