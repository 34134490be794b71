using System.Diagnostics;
using Grpc.Core;
using SwarmOrleans.Contracts;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Tracing;

/// <summary>Starts a manager's spans, listed in docs/reference/telemetry.md. They cost nothing without a listener.</summary>
internal static class ManagerSpans
{
    private static readonly ActivitySource Source = new("SwarmOrleans.Silo");
    private static readonly SpanBudget Budget = new();

    /// <summary>True while somebody collects spans.</summary>
    public static bool AreCollected => Source.HasListeners();

    /// <summary>Answers a call within a span, if users change something by it.</summary>
    public static Task<T> AnswerAsync<T>(ServerCallContext context, Func<Task<T>> call) =>
        AreCollected && TracedCalls.NameOf(context.Method) is { } name ? AnswerAsync(name, context, call) : call();

    /// <summary>Begins the span of a decision about a service, if the service was last written as part of a trace.</summary>
    /// <param name="store">The replica.</param>
    /// <param name="service">The service as it was seen; null when it is gone.</param>
    /// <param name="begin">When the decision began.</param>
    public static Activity? Reconcile(ISwarmStore store, Service? service, DateTimeOffset begin)
    {
        if (!AreCollected || service is null || Begin(SpanNames.Reconcile, store.TraceOf(service.Meta.Version.Index), begin) is not { } span)
        {
            return null;
        }

        return span.SetTag("ServiceId", service.Id).SetTag("Service", service.Spec.Annotations.Name);
    }

    /// <summary>Begins a span below <paramref name="trace"/>; null when that is empty, or has had its share.</summary>
    public static Activity? Begin(string name, string trace, DateTimeOffset begin)
    {
        var parent = TraceParents.Parse(trace);
        return parent != default && Budget.Take(parent.TraceId, name)
            ? Source.StartActivity(name, ActivityKind.Internal, parent, startTime: begin)
            : null;
    }

    /// <summary>True when the start of one more task may be followed on its node.</summary>
    public static bool MayFollow(string trace) => Budget.Take(TraceParents.Parse(trace).TraceId, SpanNames.Start);

    private static async Task<T> AnswerAsync<T>(string name, ServerCallContext context, Func<Task<T>> call)
    {
        _ = ActivityContext.TryParse(context.RequestHeaders.GetValue(TraceParents.Header), null, isRemote: true, out var caller);
        using var span = Source.StartActivity(name, ActivityKind.Server, caller);
        try
        {
            return await call();
        }
        catch (RpcException e)
        {
            span?.SetStatus(ActivityStatusCode.Error, e.Status.Detail);
            throw;
        }
    }
}
