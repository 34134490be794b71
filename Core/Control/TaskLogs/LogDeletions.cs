using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Disks;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.TaskLogs;

/// <summary>Orders all nodes to delete the saved logs of a stack's removed services.</summary>
public sealed class LogDeletions(ISwarmStore store, TimeProvider time)
{
    // Every session message carries them.
    private const int MaxBytes = 256 << 10;
    private const int MaxRequestBytes = 16 << 10;

    /// <summary>Unless it is empty, no other service loses its logs.</summary>
    public IReadOnlyList<string> OnlyServices { get; init; } = [];

    /// <exception cref="UseCaseException">The request is invalid, or cannot be stored.</exception>
    public async Task<DeleteSavedLogsResponse> DeleteAsync(
        DeleteSavedLogsRequest request, CancellationToken cancellationToken)
    {
        if (request.Stack.Length == 0 || request.CalculateSize() > MaxRequestBytes)
        {
            throw UseCaseException.Invalid("stack: must be given, and have at most 16 KiB with the services' names");
        }

        var view = await store.ViewAsync(cancellationToken);
        await store.DecideAsync(view, current => Decide(current, request), cancellationToken);
        var response = new DeleteSavedLogsResponse();
        foreach (var node in view.All<Node>().Where(ProtocolLevels.RunsSwarmd).Where(TaskFacts.IsDown))
        {
            response.Warnings.Add(
                $"node {node.DisplayName()} is down; it deletes any saved logs of {request.Stack} when it returns");
        }

        return response;
    }

    private StoreTransaction Decide(StoreView view, DeleteSavedLogsRequest request)
    {
        var cluster = view.Cluster?.Clone() ?? throw UseCaseException.NotFound("cluster", "default");
        var now = time.GetUtcNow();

        // What an older order would delete has expired by now.
        var oldest = (now - LogLimits.AgeOf(cluster.Spec?.LogRetention) - TimeSpan.FromDays(1)).ToTimestamp();
        var kept = cluster.LogDeletions.Where(earlier => earlier.Time > oldest && !IsRepeated(earlier)).ToList();
        var existing = view.All<Service>()
            .Where(service => !service.PendingDelete && StackLabels.BelongsTo(request.Stack, service.Spec.Annotations));
        kept.Add(new LogDeletion
        {
            Stack = request.Stack,
            ServiceNames = { request.ServiceNames },
            ServiceIds = { OnlyServices },
            KeptServiceIds = { existing.Select(service => service.Id) },
            Version = view.Version,
            Time = now.ToTimestamp(),
        });
        while (kept.Count > 1 && kept.Sum(deletion => deletion.CalculateSize()) > MaxBytes)
        {
            kept.RemoveAt(0);
        }

        cluster.LogDeletions.Clear();
        cluster.LogDeletions.AddRange(kept);
        return new StoreTransaction().Update(cluster);

        bool IsRepeated(LogDeletion earlier) => earlier.Stack == request.Stack
            && (request.ServiceNames.Count == 0 || earlier.ServiceNames.Equals(request.ServiceNames))
            && (OnlyServices.Count == 0 || earlier.ServiceIds.DefaultIfEmpty("").All(OnlyServices.Contains));
    }
}
