using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Volumes;

/// <summary>Answers the volume guard of agents. Every answer is from a view that a quorum has confirmed.</summary>
public sealed class VolumeAdmissions(ISwarmStore store)
{
    /// <summary>The most volumes or containers in one request.</summary>
    public const int MaxItems = 10_000;

    private const int MaxAttempts = 10;

    /// <summary>Records what the agent has found, and says whether its task may proceed.</summary>
    /// <exception cref="UseCaseException">There is no quorum, or the request is too large.</exception>
    public async Task<AdmitTaskResponse> AdmitAsync(
        string nodeId, AdmitTaskRequest request, CancellationToken cancellationToken)
    {
        RequireCount("copies", request.Copies.Count);
        RequireCount("sources", request.Sources.Count);
        CopySources.RequireValid(request.Sources.Values);
        foreach (var copy in request.Copies)
        {
            InventoryWrites.RequireValid(copy.Identity);
        }

        var view = await store.ViewAsync(cancellationToken);
        for (var attempt = 0; attempt < MaxAttempts; attempt++)
        {
            var (response, writes) = TaskAdmission.Decide(view, nodeId, request);
            if (writes.IsEmpty)
            {
                return response;
            }

            // The cluster's data limit is for users' changes: it must not keep a task from starting.
            (await store.CommitAsync(writes.RequireExists<Node>(nodeId), cancellationToken)).ConflictOrThrow();
            view = store.Current;
        }

        throw new UseCaseException(UseCaseError.Unavailable, "the task's volumes keep changing; retry");
    }

    /// <summary>A verdict for each container.</summary>
    /// <exception cref="UseCaseException">There is no quorum, or the request is too large.</exception>
    public async Task<IdentifyContainersResponse> IdentifyAsync(
        string nodeId, IdentifyContainersRequest request, CancellationToken cancellationToken)
    {
        RequireCount("containers", request.Containers.Count);
        var view = await store.ViewAsync(cancellationToken);
        var response = new IdentifyContainersResponse();
        response.Verdicts.AddRange(request.Containers.Select(labels => ContainerVerdicts.Of(view, nodeId, labels)));
        return response;
    }

    private static void RequireCount(string field, int count)
    {
        if (count > MaxItems)
        {
            throw UseCaseException.Invalid($"{field}: at most {MaxItems} in one request");
        }
    }
}
