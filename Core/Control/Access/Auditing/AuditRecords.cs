using System.Diagnostics.CodeAnalysis;
using Google.Protobuf;
using Grpc.Core;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;
using Outcome = SwarmOrleans.Contracts.AuditRecord.Types.Outcome;

namespace SwarmOrleans.Control.Access;

/// <summary>Describes calls for the audit log. Only names and listed fields are copied, so no secret value gets there.</summary>
public static class AuditRecords
{
    /// <summary>A record without time and outcome.</summary>
    public static AuditRecord Of(Caller caller, string action, string target)
    {
        var role = caller.Role switch { CallerRole.None => "", CallerRole.ReadOnly => "read-only", var other => other.ToString().ToLowerInvariant() };
        return new AuditRecord { User = caller.Name, Role = role, FrontEnd = caller.FrontEnd, Action = action, Target = target };
    }

    /// <summary>Sets the outcome, unless there is one. A failure is recorded by its code, because its message can quote an invalid value.</summary>
    public static void SetError(this AuditRecord record, Exception error)
    {
        if (record is { Outcome: Outcome.Unknown })
        {
            (record.Outcome, record.Detail) = error switch
            {
                UseCaseException { Error: UseCaseError.PermissionDenied } => (Outcome.Denied, error.Message),
                RpcException { StatusCode: StatusCode.PermissionDenied or StatusCode.Unauthenticated } e => (Outcome.Denied, e.Status.Detail),
                UseCaseException e => (Outcome.Failed, $"{e.Error}"),
                RpcException e => (Outcome.Failed, $"{e.StatusCode}"),
                _ => (Outcome.Failed, error is OperationCanceledException or NodeStreamException ? "Cancelled" : "Internal"),
            };
        }
    }

    /// <summary>Whether the request only plans a change.</summary>
    public static bool IsDryRun(object? request) => request is DeployStackRequest { DryRun: true } or UpdateServiceRequest { Rollout: RolloutAction.PlanRebalance }
        or RollBackStackRequest { DryRun: true };

    /// <summary>The object that a request is about, by its name before the change.</summary>
    public static string TargetOf(StoreView view, object? request)
    {
        return request switch
        {
            CreateServiceRequest r => $"service {r.Spec?.Annotations?.Name}",
            CreateNetworkRequest r => $"network {r.Spec?.Annotations?.Name}",
            CreateSecretRequest r => $"secret {r.Spec?.Annotations?.Name}",
            CreateConfigRequest r => $"config {r.Spec?.Annotations?.Name}",
            CreateVolumeRequest r => $"volume {r.Spec?.Annotations?.Name}",
            CreateExtensionRequest r => $"extension {r.Annotations?.Name}",
            CreateResourceRequest r => $"resource {r.Annotations?.Name}",
            BeginDeploymentRequest r => $"stack {r.Name}",
            RecordPullRequest r => $"stack {r.Name}",
            ForgetDataRequest r => $"stack {r.Name}",
            DeployStackRequest r => $"stack {r.Name}",
            RemoveStackRequest r => $"stack {r.Name}",
            RollBackStackRequest r => $"stack {r.Name}",
            DeleteSavedLogsRequest r => $"stack {r.Stack}",
            ListReleasesRequest r => $"stack {r.Stack}",
            ListVariablesRequest r => $"stack {r.Stack}",
            UpdateVariablesRequest r => $"stack {r.Stack}",
            SetMaintenanceRequest r => $"stack {r.Stack}",
            StartServicesRequest r => Join(r.ServiceIds.Select(id => Name(view, ObjectKind.Service, id))),
            GrantsRequest r => $"stack {r.Stack}",
            AdoptStackRequest r => $"stack {r.Stack}",
            ReseedVolumeRequest r => $"volume {r.Volume}",
            LocalVolumeRequest r => $"volume {r.Volume}",
            StartRestoreRequest r => (r.Project.Length > 0 ? $"stack {r.Project}" : $"node {r.LostNodeId}")
                + (r.BackupOf.Length > 0 ? $" from stack {r.BackupOf}" : "")
                + (r.DryRun ? " (dry run)" : ""),
            UpgradeDatabaseRequest r => Name(view, ObjectKind.Service, r.ServiceId),
            NamedRestoreRequest r => $"restore {r.Name}",
            RestoreFromBackupRequest r => $"volume {r.Volume}",
            EnableBackupsRequest or DisableBackupsRequest or RunBackupsRequest or VerifyBackupRequest => "backups",
            CheckBackupsRequest r => r.RemoveDamaged ? "damaged backups" : "backups",
            PushImageRequest r => $"image {r.Name}:{r.Tag}",
            RemoveImageRequest r => $"image {r.Reference}",
            AddChannelRequest r => ChannelTarget(r.Name),
            ChannelRequest r => ChannelTarget(r.Name),
            UpdateIngressRequest => "ingress",
            ReadAccessLogRequest => "access log",
            RetryCertificateRequest r => $"certificate {r.Host}",
            CreateLoginRequest r => $"login {r.Name}",
            RevokeLoginRequest r => $"login {r.Login}",
            CreateAccessTokenRequest r => $"token {r.Name}",

            // The user may have passed the token's secret by mistake.
            RevokeAccessTokenRequest r =>
                $"token {view.Cluster?.ConsoleAccess?.Tokens.FirstOrDefault(t => t.Id == r.Token || t.Name.Equals(r.Token, StringComparison.OrdinalIgnoreCase))?.Name}",
            SubscribeLogsRequest { Selector: { } s } => Join(
                [.. s.ServiceIds.Select(id => Name(view, ObjectKind.Service, id)), .. s.TaskIds.Select(id => Name(view, ObjectKind.Task, id)), .. s.NodeIds.Select(id => Name(view, ObjectKind.Node, id))]),
            IMessage r => Join(Enum.GetValues<ObjectKind>().Select(kind => NameIn(view, r, kind))),
            _ => "",
        };
    }

    /// <summary>What a successful call did; empty if its action and target say it all.</summary>
    public static string DetailOf(object? request, object? response) => (request, response) switch
    {
        (UpdateServiceRequest { Rollout: not 0 } r, _) => $"{r.Rollout}",
        (UpdateServiceRequest r, UpdateServiceResponse updated) => Join([r.Rollback == 0 ? null : "rollback", Summary(updated.Service?.Spec)]),
        (CreateServiceRequest r, _) => Summary(r.Spec),
        (UpdateNodeRequest { Spec: { } spec }, _) => $"{spec.DesiredRole}, {spec.Availability}".ToLowerInvariant(),
        (SetMaintenanceRequest r, _) => Join([r.IsOn ? "on" : "off", .. r.Allow]),
        (SetSshDestinationRequest r, _) => r.Destination,
        (RetireNodeRequest r, _) => Join([r.Force ? "force" : null, r.IgnoresDns ? "ignore DNS" : null]),
        (GrantsRequest r, _) => Join(r.Grants.Select(g => $"{g.Kind.Word()} {g.Value}")),
        (_, DeployStackResponse r) => Summary(r.Changes),
        (_, RemoveStackResponse r) => Summary(r.Changes),
        (_, UpdateVariablesResponse r) =>
            Join([.. r.AddedNames, .. r.ChangedNames, .. r.RemovedNames.Select(name => $"removed {name}")]),
        (_, PushImageResponse r) => r.Reference,
        (_, RemoveImagesResponse r) => Join(r.Removed),
        (_, AdoptStackResponse r) => Join(r.Objects),
        (_, CreateLoginResponse r) => Summary(Caller.Of(r.Login, DateTimeOffset.MinValue)!),
        (_, CreateAccessTokenResponse r) => Summary(Caller.Of(r.Token)),

        // Only the program: its arguments can hold passwords. The command of a one-off task may be arguments of the image's entrypoint.
        (ExecRequest { Run.HasEntrypoint: false }, _) => "",
        (ExecRequest r, _) when (r.Exec ?? r.Run) is { } spec => (spec.HasEntrypoint ? spec.Entrypoint : spec.Command.FirstOrDefault() ?? "").Split(' ', '=')[0],
        (ExecRequest { Copy: { } copy }, _) => $"{(copy.Upload ? "upload to" : "download of")} {copy.Path}",
        (ExecRequest r, _) => $"port {r.PortForward}",
        _ => "",
    };

    /// <summary>Notes an error that the client gets in a stream instead of a status.</summary>
    public static void NoteError(Exception error) => UserCall.Current?.Record.SetError(error);

    /// <summary>A name that is invalid may be the URL, by mistake.</summary>
    private static string ChannelTarget(string name) => Names.IsFileName(name) ? $"channel {name}" : "channel";

    // Not by the request's descriptor: that loads accessors for every field of the whole API, 7,000 types.
    [UnconditionalSuppressMessage(
        "Trimming", "IL2075", Justification = "Protobuf keeps these properties; package-smoke.sh reads a target.")]
    private static string? NameIn(StoreView view, IMessage request, ObjectKind kind)
    {
        var id = request.GetType().GetProperty($"{kind}Id")?.GetValue(request) as string;
        return string.IsNullOrEmpty(id) ? null : Name(view, kind, id);
    }

    private static string Name(StoreView view, ObjectKind kind, string id) => view.Find(kind, id)?.KindAndName() ?? $"{kind.ToString().ToLowerInvariant()} {id}";

    private static string Summary(Caller holder) => Join([Of(holder, "", "").Role, .. holder.Stacks.Select(stack => $"stack {stack}")]);

    private static string Summary(ServiceSpec? spec) => Join([$"image {spec?.Task?.Container?.Image}", spec?.Replicated is { } mode ? $"replicas {mode.Replicas}" : null]);

    private static string Summary(IEnumerable<StackChange> changes) =>
        Join(changes.Where(c => c.Action != StackChange.Types.Action.Keep).Select(c => $"{c.Action.ToString().ToLowerInvariant()} {c.Kind} {c.Name}"));

    private static string Join(IEnumerable<string?> parts) => string.Join(", ", parts.OfType<string>());
}
