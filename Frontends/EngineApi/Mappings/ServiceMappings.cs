using Google.Protobuf.Collections;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.EngineApi.Http;
using SwarmOrleans.EngineApi.Json;

namespace SwarmOrleans.EngineApi.Mappings;

/// <summary>Services and their specs.</summary>
internal static class ServiceMappings
{
    private static readonly EnumNames<UpdateConfig.Types.FailureAction> FailureActions = new(
        word => $"unrecognized update failure action {word}",
        (UpdateConfig.Types.FailureAction.Pause, "pause"),
        (UpdateConfig.Types.FailureAction.Continue, "continue"),
        (UpdateConfig.Types.FailureAction.Rollback, "rollback"));

    private static readonly EnumNames<UpdateConfig.Types.UpdateOrder> UpdateOrders = new(
        word => $"unrecognized update order {word}",
        (UpdateConfig.Types.UpdateOrder.StopFirst, "stop-first"),
        (UpdateConfig.Types.UpdateOrder.StartFirst, "start-first"));

    private static readonly EnumNames<UpdateStatus.Types.UpdateState> UpdateStates = new(
        refusal: null,
        (UpdateStatus.Types.UpdateState.Unknown, ""),
        (UpdateStatus.Types.UpdateState.Updating, "updating"),
        (UpdateStatus.Types.UpdateState.Paused, "paused"),
        (UpdateStatus.Types.UpdateState.Completed, "completed"),
        (UpdateStatus.Types.UpdateState.RollbackStarted, "rollback_started"),
        (UpdateStatus.Types.UpdateState.RollbackPaused, "rollback_paused"),
        (UpdateStatus.Types.UpdateState.RollbackCompleted, "rollback_completed"));

    private static readonly JsonMapping<UpdateConfig> Update = new JsonMapping<UpdateConfig>()
        .Unsigned("Parallelism", u => u.Parallelism, (u, v) => u.Parallelism = v, always: true)
        .Duration("Delay", u => u.Delay, (u, v) => u.Delay = v)
        .Word("FailureAction", FailureActions, u => u.FailureAction, (u, v) => u.FailureAction = v)
        .Duration("Monitor", u => u.Monitor, (u, v) => u.Monitor = v)
        .Add(
            "MaxFailureRatio",
            (json, name, u, _) => json.WriteNumber(name, u.MaxFailureRatio),
            (json, u, _) => u.MaxFailureRatio = JsonValues.Ratio(json))
        .Word("Order", UpdateOrders, u => u.Order, (u, v) => u.Order = v);

    private static readonly JsonMapping<ReplicatedService> Replicated = new JsonMapping<ReplicatedService>()
        .Unsigned("Replicas", r => r.Replicas, (r, v) => r.Replicas = v, always: true);

    // Without a number of completions there are as many as run at once.
    private static readonly JsonMapping<ReplicatedJob> Job = new JsonMapping<ReplicatedJob>()
        .Unsigned("MaxConcurrent", j => j.MaxConcurrent, (j, v) => j.MaxConcurrent = v, always: true)
        .Unsigned("TotalCompletions", j => j.TotalCompletions, (j, v) => j.TotalCompletions = v, always: true);

    private static readonly JsonMapping<ServiceSpec> Mode = new JsonMapping<ServiceSpec>()
        .Object("Replicated", Replicated, s => s.Replicated, (s, v) => SetMode(s, () => s.Replicated = v), () => new ReplicatedService { Replicas = 1 })
        .Object("Global", new JsonMapping<GlobalService>(), s => s.Global, (s, v) => SetMode(s, () => s.Global = v))
        .Object("ReplicatedJob", Job, s => s.ReplicatedJob, SetJob, () => new ReplicatedJob { MaxConcurrent = 1 }).Since(41)
        .Object("GlobalJob", new JsonMapping<GlobalJob>(), s => s.GlobalJob, (s, v) => SetMode(s, () => s.GlobalJob = v)).Since(41);

    private static readonly JsonMapping<UpdateStatus> Status = new JsonMapping<UpdateStatus>()
        .Word("State", UpdateStates, u => u.State)
        .Time("StartedAt", u => u.StartedAt, always: false)
        .Time("CompletedAt", u => u.CompletedAt, always: false)
        .Text("Message", u => u.Message);

    private static readonly JsonMapping<JobStatus> JobStatus = new JsonMapping<JobStatus>()
        .Version("JobIteration", j => j.JobIteration)
        .Time("LastExecution", j => j.LastExecution, always: false);

    public static JsonMapping<ServiceSpec> Spec { get; } = new JsonMapping<ServiceSpec>()
        .Text("Name", s => s.Annotations?.Name ?? "", (s, v) => s.Annotations.Name = v)
        .Map("Labels", s => s.Annotations?.Labels, always: true)
        .Object("TaskTemplate", TaskSpecMappings.OfServices, s => s.Task ?? new TaskSpec(), (s, v) => s.Task = v)
        .Group("Mode", Mode)
        .Object("UpdateConfig", Update, s => s.Update, (s, v) => s.Update = v, NewUpdate)
        .Object("RollbackConfig", Update, s => s.Rollback, (s, v) => s.Rollback = v, NewUpdate)
        .Objects("Networks", TaskSpecMappings.Network, LegacyNetworks)
        .Object("EndpointSpec", PortMappings.Spec, s => s.Endpoint, (s, v) => s.Endpoint = v);

    public static JsonMapping<Service> Service { get; } = new JsonMapping<Service>()
        .Stored(s => s.Id, s => s.Meta)
        .Object("Spec", Spec, s => s.Spec)
        .Object("PreviousSpec", Spec, s => s.PreviousSpec)
        .Object("Endpoint", PortMappings.Endpoint, s => s.Endpoint ?? new Endpoint())
        .Object("UpdateStatus", Status, s => s.UpdateStatus)
        .Object("JobStatus", JobStatus, s => s.JobStatus).Since(41);

    /// <summary>The word for the state of an update.</summary>
    public static string StateWord(UpdateStatus? status) => UpdateStates.Word(status?.State ?? UpdateStatus.Types.UpdateState.Unknown).ToString();

    /// <summary>Moves top-level networks into a task template that has none. As in Docker, they are ignored from API 1.44 on.</summary>
    public static void MoveLegacyNetworks(ServiceSpec spec, ApiVersion version)
    {
        if (version < new ApiVersion(1, 44) && spec.Task.Networks.Count == 0)
        {
            spec.Task.Networks.Add(LegacyNetworks(spec));
        }

        LegacyNetworks(spec).Clear();
    }

#pragma warning disable CS0612 // Old clients still name networks here.
    private static RepeatedField<NetworkAttachmentConfig> LegacyNetworks(ServiceSpec spec) => spec.Networks;
#pragma warning restore CS0612

    private static UpdateConfig NewUpdate() => new() { Delay = new Duration() };

    private static void SetJob(ServiceSpec spec, ReplicatedJob job)
    {
        if (job.TotalCompletions == 0)
        {
            job.TotalCompletions = job.MaxConcurrent;
        }

        SetMode(spec, () => spec.ReplicatedJob = job);
    }

    private static void SetMode(ServiceSpec spec, Action set)
    {
        if (spec.ModeCase != ServiceSpec.ModeOneofCase.None)
        {
            throw ApiException.BadRequest("must specify only one service mode");
        }

        set();
    }
}
