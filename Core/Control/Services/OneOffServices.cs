using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Access;
using SwarmOrleans.Control.Admission;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Exec;
using SwarmOrleans.Control.Images;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Services;

/// <summary>
/// The service behind <c>compose run</c>. Its spec comes from the client and is never stored. It has the id of the
/// deployed service of its name, or else none.
/// </summary>
public static class OneOffServices
{
    /// <summary>Validates and authorizes a spec like that of a service which the caller creates or updates.</summary>
    /// <param name="store">The replica, without the checks of <see cref="DeployerStore"/>.</param>
    /// <param name="view">A linearizable view of it.</param>
    /// <param name="request">A valid request with a service spec.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <exception cref="UseCaseException">The spec is invalid or denied.</exception>
    public static async Task<Service> AdmitAsync(
        ISwarmStore store, StoreView view, ExecRequest request, CancellationToken cancellationToken)
    {
        var name = request.ServiceSpec.Annotations.Name;
        var stored = view.FindByName<Service>(name);
        SessionAccess.RequireMayRunSpec(view, name, stored);

        var spec = ServiceSettings.Resolve(view, request.ServiceSpec, stored?.Spec, keepSettings: true);
        if (spec.Task.Container is { PullOptions: null } container)
        {
            container.PullOptions = CredentialScope.Inherited(stored?.Spec, container);
        }

        var service = Of(stored, spec);
        await DeployerRuns.AdmitAsync(store, service, cancellationToken);
        SupportedFeatures.Require(view, stored?.Spec, service.Spec);
        await UserCall.RecordStartAsync(service.KindAndName(), AuditRecords.DetailOf(request, null));
        return service;
    }

    /// <summary>The service of a resolved spec, without the ports and routes that a one-off task never has.</summary>
    internal static Service Of(Service? stored, ServiceSpec resolved)
    {
        var spec = resolved.Clone();
        spec.Endpoint = null;
        spec.Routes.Clear();
        OneOffPlanner.RenewAnonymousVolumes(spec.Task);
        return new Service
        {
            Id = stored?.Id ?? "",
            Meta = stored?.Meta,
            PendingDelete = stored?.PendingDelete ?? false,
            Spec = spec,
        };
    }
}
