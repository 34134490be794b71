using Grpc.Core;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Tests.Unit.CommandLine;

/// <summary>Answers the calls that need agents or the monitor, for tests that run neither.</summary>
internal sealed class AgentlessServices
{
    public static Task<ListProblemsResponse> ListProblems(ListProblemsRequest request, ServerCallContext context) =>
        Task.FromResult(new ListProblemsResponse());

    public static Task<DeleteSavedLogsResponse> DeleteSavedLogs(
        DeleteSavedLogsRequest request, ServerCallContext context) => Task.FromResult(new DeleteSavedLogsResponse());

    public static Task<ListSeededFilesResponse> ListSeededFiles(
        ListSeededFilesRequest request, ServerCallContext context) =>
        Task.FromException<ListSeededFilesResponse>(new RpcException(new(StatusCode.FailedPrecondition, "no agent")));
}
