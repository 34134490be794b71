using Grpc.Core;
using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Assessing;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Slots;
using ControlClient = SwarmOrleans.Contracts.Control.ControlClient;

namespace SwarmOrleans.Cli.Progress;

/// <summary>Gets assessments from a manager.</summary>
internal sealed class AssessmentReader(CallInvoker invoker)
{
    /// <summary>Of the services with these ids, also those that are being removed.</summary>
    public async Task<IReadOnlyList<ServiceAssessment>> ReadAsync(
        IReadOnlyCollection<string> ids, CancellationToken cancellationToken)
    {
        if (ids.Count == 0)
        {
            return [];
        }

        var client = new Assessments.AssessmentsClient(invoker);
        var request = new ListAssessmentsRequest { ServiceIds = { ids } };
        return (await client.ListAssessmentsAsync(request, cancellationToken: cancellationToken)).Assessments;
    }

    /// <summary>The replica counts by service id; zeros for a service that is gone.</summary>
    public async Task<Dictionary<string, ListServiceStatusesResponse.Types.ServiceStatus>> CountAsync(
        IEnumerable<Service> services, CancellationToken cancellationToken)
    {
        var counts = services.ToDictionary(s => s.Id, _ => new ListServiceStatusesResponse.Types.ServiceStatus());
        foreach (var assessment in await ReadAsync([.. counts.Keys], cancellationToken))
        {
            counts[assessment.Service.Id] = ReplicaCounts.Of(assessment);
        }

        return counts;
    }
}
