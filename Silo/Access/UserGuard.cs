using Grpc.Core;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Access;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Security;
using SwarmOrleans.Silo.Auditing;
using SwarmOrleans.Silo.Rpc;
using SwarmOrleans.Store;
using Outcome = SwarmOrleans.Contracts.AuditRecord.Types.Outcome;

namespace SwarmOrleans.Silo.Users;

/// <summary>Authorizes the calls of users and writes their audit records, for every front end.</summary>
public sealed class UserGuard(ISwarmStore store, AuditLog audit)
{
    /// <summary>Runs a call that <see cref="Authorization"/> has admitted.</summary>
    /// <param name="context">The call.</param>
    /// <param name="node">The calling node.</param>
    /// <param name="request">Null if the client streams.</param>
    /// <param name="handler">Answers the call.</param>
    public Task<T> RunAsync<T>(ServerCallContext context, PeerIdentity? node, object? request, Func<Task<T>> handler)
    {
        var user = CallerContext.LoginOf(context) is { } login ? login.User() ?? Caller.Anonymous : CallerContext.UserOf(context);
        var isAudited = RpcOperations.IsAudited(context.Method) && !AuditRecords.IsDryRun(request);
        return !isAudited && (user is null || (user.Role != CallerRole.Deployer && user.May(RpcOperations.Of(context.Method))))
            ? handler()
            : RecordAsync(context, user ?? new Caller($"node {node?.NodeId}", CallerRole.Administrator), request, isAudited, handler);
    }

    private async Task<T> RecordAsync<T>(ServerCallContext context, Caller user, object? request, bool isAudited, Func<Task<T>> handler)
    {
        var record = AuditRecords.Of(user, context.Method[(context.Method.LastIndexOf('/') + 1)..], AuditRecords.TargetOf(store.Current, request));
        record.SshUser = SshUsers.Of(context);
        var call = new UserCall(user, record, WriteAsync);
        try
        {
            var response = await UseCaseErrors.AnswerAsync(() => AuthorizeAsync(context, call, request, handler));
            if (record.Outcome == Outcome.Unknown)
            {
                (record.Outcome, record.Detail) = (Outcome.Succeeded, AuditRecords.DetailOf(request, response));
            }

            return response;
        }
        catch (Exception e)
        {
            record.SetError(e);
            throw;
        }
        finally
        {
            if (record.Outcome == Outcome.Denied || (isAudited && record.Outcome != Outcome.Started))
            {
                await audit.AddAsync(record);
            }
        }
    }

    private async Task<T> AuthorizeAsync<T>(ServerCallContext context, UserCall call, object? request, Func<Task<T>> handler)
    {
        // This throws for a revoked certificate.
        _ = CallerContext.UserOf(context);
        var (user, operation) = (call.Caller, RpcOperations.Of(context.Method));
        var isDeployer = user.Role == CallerRole.Deployer;
        if (!(isDeployer && operation is Operation.Read or Operation.Write) && AccessPolicy.Denial(user, operation) is { } denial)
        {
            throw new UseCaseException(UseCaseError.PermissionDenied, denial);
        }

        if (!isDeployer)
        {
            return await call.RunAsync(handler);
        }

        DeployerRequests.Require(new DeployerScope(await store.ViewAsync(context.CancellationToken), user.Stacks), call.Record.Action, request);
        var response = await (call with { Denial = () => DeployerRequests.Denial(new DeployerScope(store.Current, user.Stacks), call.Record.Action, request) }).RunAsync(handler);
        return (T)DeployerResponses.Filter(new DeployerScope(store.Current, user.Stacks), response!);
    }

    private async Task WriteAsync(AuditRecord record)
    {
        await audit.AddAsync(record);
        await audit.FlushAsync();
    }
}
