using Google.Protobuf.WellKnownTypes;
using Grpc.Core;
using Orleans.Runtime;
using SwarmOrleans.Contracts;
using SwarmOrleans.Silo.Grains;
using SwarmOrleans.Silo.History;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Explaining;

/// <summary>Service event history. Falls back to this manager's copy while the grain is unreachable.</summary>
public sealed class HistoryService(ISwarmStore store, HistoryCache cache, DecisionJournal journal, Func<Orleans.IGrainFactory?> grains, TimeProvider time) : Histories.HistoriesBase
{
    private const int MaxText = 1000;

    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(1);

    /// <inheritdoc />
    public override async Task<ListServiceEventsResponse> ListServiceEvents(ListServiceEventsRequest request, ServerCallContext context)
    {
        Require(request.ServiceId);
        var decisions = request.FromCopy ? cache.Of(request.ServiceId) : await ListAsync(request.ServiceId);
        return new ListServiceEventsResponse
        {
            Events = { decisions.Select(d => new ServiceEvent { At = Timestamp.FromDateTimeOffset(d.At), Text = d.Text, Count = (uint)d.Count }) },
        };
    }

    /// <inheritdoc />
    public override Task<NoteServiceEventResponse> NoteServiceEvent(NoteServiceEventRequest request, ServerCallContext context)
    {
        Require(request.ServiceId);
        if (request.Text.Length is 0 or > MaxText)
        {
            throw new RpcException(new Status(StatusCode.InvalidArgument, $"text: must have 1 to {MaxText} characters"));
        }

        if (store.Current.Find<Service>(request.ServiceId) is null)
        {
            throw new RpcException(new Status(StatusCode.NotFound, $"service {request.ServiceId} not found"));
        }

        journal.Note(request.ServiceId, request.Text);
        return Task.FromResult(new NoteServiceEventResponse());
    }

    private static void Require(string serviceId)
    {
        if (serviceId.Length == 0)
        {
            throw new RpcException(new Status(StatusCode.InvalidArgument, "service_id: must be given"));
        }
    }

    private async Task<IReadOnlyList<Decision>> ListAsync(string serviceId)
    {
        try
        {
            if (grains() is { } factory)
            {
                return await factory.GetGrain<IServiceHistoryGrain>(serviceId).ListAsync().WaitAsync(CallTimeout, time);
            }
        }
        catch (Exception e) when (e is OrleansException or TimeoutException)
        {
            // Its manager is gone, or there is no leader to say so.
        }

        return cache.Of(serviceId);
    }
}
