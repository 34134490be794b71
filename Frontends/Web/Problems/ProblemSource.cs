using Grpc.Core;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Web.Problems;

/// <summary>Reads the list of problems as the current user, for whom the manager filters it.</summary>
internal sealed class ProblemSource(SwarmClients swarm, TimeProvider time)
{
    /// <summary>How often an open page asks: the list changes without a write to the store.</summary>
    public static readonly TimeSpan Period = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    public Task<ProblemList> AllAsync(CancellationToken cancellationToken) =>
        ReadAsync([new ListProblemsRequest()], cancellationToken);

    public Task<ProblemList> OfStackAsync(string stack, CancellationToken cancellationToken) =>
        ReadAsync([new ListProblemsRequest { Stack = stack }], cancellationToken);

    public Task<ProblemList> OfObjectsAsync(IEnumerable<string> ids, CancellationToken cancellationToken) =>
        ReadAsync(ids.Distinct().Select(id => new ListProblemsRequest { ObjectId = id }), cancellationToken);

    private async Task<ProblemList> ReadAsync(
        IEnumerable<ListProblemsRequest> requests, CancellationToken cancellationToken)
    {
        var deadline = (time.GetUtcNow() + Timeout).UtcDateTime;
        var options = new CallOptions(deadline: deadline, cancellationToken: cancellationToken);
        var problems = new List<Problem>();
        long omitted = 0;
        try
        {
            foreach (var request in requests)
            {
                var response = await swarm.Problems.ListProblemsAsync(request, options);
                problems.AddRange(response.Problems);
                omitted += response.Omitted;
            }
        }
        catch (RpcException e) when (!cancellationToken.IsCancellationRequested)
        {
            return new ProblemList(problems) { Error = ReasonOf(e) };
        }

        return new ProblemList(problems.DistinctBy(problem => problem.Id)) { Omitted = omitted };
    }

    private static string ReasonOf(RpcException e)
    {
        if (e.StatusCode == StatusCode.DeadlineExceeded)
        {
            return "the manager has not answered in time";
        }

        return e.Status.Detail.Length > 0 ? e.Status.Detail : e.StatusCode.ToString();
    }
}
