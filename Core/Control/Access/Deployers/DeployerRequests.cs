using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;

namespace SwarmOrleans.Control.Access;

/// <summary>The RPCs that a deployer may call, and on which objects. Every other RPC is denied.</summary>
public static class DeployerRequests
{
    /// <summary>Authorizes a call.</summary>
    /// <param name="scope">The deployer's scope in a linearizable view.</param>
    /// <param name="action">The method's name without its service.</param>
    /// <param name="request">Null if the client streams.</param>
    /// <exception cref="UseCaseException">It is denied.</exception>
    public static void Require(DeployerScope scope, string action, object? request)
    {
        if (Denial(scope, action, request) is { } denial)
        {
            throw denial;
        }
    }

    /// <summary>What <see cref="Require"/> would throw; null if the call is allowed.</summary>
    public static UseCaseException? Denial(DeployerScope scope, string action, object? request) => request switch
    {
        HealthCheckRequest or GetNodeRequest or ListNodesRequest or GetNodeUsageRequest or GetClusterRequest or ListClustersRequest => null,

        // DeployerResponses filters these.
        ListServicesRequest or ListServiceStatusesRequest or ListTasksRequest or ListNetworksRequest or ListSecretsRequest or ListConfigsRequest => null,
        ListVolumesRequest or ListLocalVolumesRequest or ListGrantsRequest or ListUsageRequest or ListRoutesRequest or ListImagesRequest => null,
        ListProblemsRequest or ListAssessmentsRequest => null,

        // EventFilter selects the events.
        EventQuery r => r.Stack.Length > 0 ? scope.ReadStack(r.Stack) : null,
        MinuteQuery { Key.Kind: SeriesKey.Types.Kind.Node } => null,
        MinuteQuery r => scope.ReadExisting(ObjectKind.Service, r.Key?.Id ?? ""),
        DeleteSavedLogsRequest r => scope.WriteStack(r.Stack, item => item is Service),

        // AccessLogScope filters the stream.
        ReadAccessLogRequest => null,

        // SessionAccess.BeginSessionAsync checks the target.
        null when action is "Exec" or "Run" or "Copy" or "PortForward" => null,

        // Only an upload that PreparePush has admitted can be written.
        WriteBlobRequest or FinishBlobRequest => null,

        // No node is asked on behalf of a deployer.
        LocateDirectoryRequest => null,

        // DeployerWrites checks the specs of these, and of the updates below.
        CreateServiceRequest or CreateNetworkRequest or CreateSecretRequest or CreateConfigRequest => null,
        GetServiceRequest r => scope.Read(ObjectKind.Service, r.ServiceId),
        ExplainServiceRequest r => scope.Read(ObjectKind.Service, r.ServiceId),
        ListServiceEventsRequest r => scope.ReadExisting(ObjectKind.Service, r.ServiceId),
        GetTaskRequest r => scope.Read(ObjectKind.Task, r.TaskId),
        ExplainTaskRequest r => scope.Read(ObjectKind.Task, r.TaskId),
        LiveTaskRequest r => scope.ReadExisting(ObjectKind.Task, r.TaskId),
        GetNetworkRequest r => scope.Read(ObjectKind.Network, r.NetworkId),
        GetSecretRequest r => scope.Read(ObjectKind.Secret, r.SecretId),
        GetConfigRequest r => scope.Read(ObjectKind.Config, r.ConfigId),
        GetVolumeRequest r => scope.Read(ObjectKind.Volume, r.VolumeId),
        UpdateServiceRequest r => scope.Write(ObjectKind.Service, r.ServiceId),
        RemoveServiceRequest r => scope.Write(ObjectKind.Service, r.ServiceId),
        ServiceCommandRequest r => scope.Write(ObjectKind.Service, r.ServiceId),
        StartServicesRequest r => r.ServiceIds.Select(id => scope.Write(ObjectKind.Service, id))
            .Concat(r.AwaitedServiceIds.Select(id => scope.Read(ObjectKind.Service, id)))
            .FirstOrDefault(denial => denial is not null),
        PlanServiceRequest r => scope.Write(ObjectKind.Service, r.ServiceId),
        PlanRemovalRequest r => scope.Write(ObjectKind.Service, r.ServiceId),
        NoteServiceEventRequest r => scope.Write(ObjectKind.Service, r.ServiceId),
        RemoveTaskRequest r => scope.Write(ObjectKind.Task, r.TaskId),
        RemoveNetworkRequest r => scope.Write(ObjectKind.Network, r.NetworkId),
        UpdateSecretRequest r => scope.Write(ObjectKind.Secret, r.SecretId),
        RemoveSecretRequest r => scope.Write(ObjectKind.Secret, r.SecretId),
        UpdateConfigRequest r => scope.Write(ObjectKind.Config, r.ConfigId),
        RemoveConfigRequest r => scope.Write(ObjectKind.Config, r.ConfigId),
        PushImageRequest r => DeployerImages.WriteDenial(scope.Stacks, r.Name),
        ListLayersRequest r => DeployerImages.WriteDenial(scope.Stacks, r.Name),
        RemoveImageRequest r => DeployerImages.WriteDenial(scope.Stacks, DeployerImages.NameIn(r.Reference)),
        ListSeededFilesRequest r => scope.OwnsVolume(r.Volume) ? null : scope.NotOwned($"volume {r.Volume}"),
        ReseedVolumeRequest r => scope.OwnsVolume(r.Volume) ? null : scope.NotOwned($"volume {r.Volume}"),
        BeginDeploymentRequest r => scope.WriteStack(r.Name, _ => false),
        RecordPullRequest r => scope.WriteStack(r.Name, _ => false),
        ForgetDataRequest r => scope.WriteStack(r.Name, _ => false),
        DeployStackRequest r => scope.WriteStack(r.Name, item => IsAffected(scope, r, item)),
        SetMaintenanceRequest r => scope.WriteStack(r.Stack, item => item is Service),
        RemoveStackRequest r => scope.WriteStack(r.Name, _ => true),
        RollBackStackRequest r => scope.WriteStack(r.Name, item => item is not (Secret or Config)),
        ListReleasesRequest r => scope.ReadStack(r.Stack),
        ListVariablesRequest r => scope.ReadStack(r.Stack),
        GetReleaseRequest r => scope.View.Find<Release>(r.ReleaseId) is { } found ? scope.ReadStack(found.Stack) : null,
        LocalVolumeRequest r when action == "RemoveLocalVolume" => scope.OwnsVolume(r.Volume) ? null : scope.NotOwned($"volume {r.Volume}"),
        SubscribeLogsRequest { Selector: { NodeIds.Count: 0 } selector } =>
            scope.ReadExisting(ObjectKind.Service, selector.ServiceIds) ?? scope.ReadExisting(ObjectKind.Task, selector.TaskIds),
        _ => UseCaseException.Denied(AccessPolicy.NotForDeployers),
    };

    // The use case reports an id that does not exist.
    private static UseCaseException? Read(this DeployerScope scope, ObjectKind kind, string id) =>
        scope.View.Find(kind, id) is { } item && !scope.MayRead(item) ? scope.NotOwned(item.KindAndName()) : null;

    private static UseCaseException? Write(this DeployerScope scope, ObjectKind kind, string id) =>
        scope.View.Find(kind, id) is { } item && !scope.Owns(item) ? scope.NotOwned(item.KindAndName()) : null;

    // Logs and histories can outlive the object that names their owner.
    private static UseCaseException? ReadExisting(this DeployerScope scope, ObjectKind kind, params IEnumerable<string> ids) => ids
        .Select(id => scope.View.Find(kind, id) is null ? UseCaseException.NotFound(kind.ToString().ToLowerInvariant(), id) : scope.Read(kind, id))
        .FirstOrDefault(denial => denial is not null);

    private static UseCaseException? ReadStack(this DeployerScope scope, string stack) =>
        scope.Covers(stack) ? null : scope.NotOwned($"stack {stack}");

    // A deployment compares its secrets and configs with those of the same name, and reads no other.
    private static bool IsAffected(DeployerScope scope, DeployStackRequest request, IStoreObject item) => item switch
    {
        Secret secret => request.Secrets.Any(
            spec => PayloadNames.Family<Secret>(scope.View, spec.Annotations?.Name ?? "").Contains(secret)),
        Config config => request.Configs.Any(
            spec => PayloadNames.Family<Config>(scope.View, spec.Annotations?.Name ?? "").Contains(config)),
        _ => true,
    };

    // Even a plan shows the specs of the objects with the stack's label.
    private static UseCaseException? WriteStack(
        this DeployerScope scope, string stack, Predicate<IStoreObject> isAffected) =>
        !scope.Covers(stack) ? scope.NotOwned($"stack {stack}")
        : scope.View.LabelledWith(stack).FirstOrDefault(item => !scope.Owns(item) && isAffected(item)) is { } foreign
            ? UseCaseException.Denied($"stack {stack} does not own {foreign.KindAndName()}; an administrator can run \"swarmctl grant adopt {stack}\"")
            : null;
}
