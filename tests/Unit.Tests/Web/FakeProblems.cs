using Grpc.Core;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Tests.Unit.Web;

/// <summary>A list of problems that a test sets.</summary>
internal sealed class FakeProblems : SwarmOrleans.Contracts.Problems.ProblemsBase
{
    public IReadOnlyList<Problem> Items { get; set; } = [];

    public List<Problem> Pending { get; } = [];

    public uint Omitted { get; set; }

    /// <summary>Makes every call fail.</summary>
    public string? Error { get; set; }

    public override async Task<ListProblemsResponse> ListProblems(
        ListProblemsRequest request, ServerCallContext context)
    {
        await Task.Yield();
        if (Error is not null)
        {
            throw new RpcException(new Status(StatusCode.Unavailable, Error));
        }

        var chosen = Items
            .Where(problem => request.Stack.Length == 0 || problem.Object.Stack == request.Stack)
            .Where(problem => request.ObjectId.Length == 0
                || problem.Object.Id == request.ObjectId
                || problem.Object.ServiceId == request.ObjectId);
        return new ListProblemsResponse { Problems = { chosen }, Omitted = Omitted, Pending = { Pending } };
    }
}
