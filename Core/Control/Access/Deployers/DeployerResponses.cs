using Google.Protobuf;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Access;

/// <summary>Removes from responses what a deployer may not read.</summary>
public static class DeployerResponses
{
    /// <summary>The response as the deployer gets it. The argument is not modified.</summary>
    public static object Filter(DeployerScope scope, object response)
    {
        return response switch
        {
            GetServiceResponse r when !scope.Owns(r.Service) => new GetServiceResponse { Service = scope.Shown(r.Service) },
            GetNodeResponse r => new GetNodeResponse { Node = WithoutMaintenance(r.Node) },
            ListNodesResponse r => new ListNodesResponse { Nodes = { r.Nodes.Select(WithoutMaintenance) } },
            GetTaskResponse r => new GetTaskResponse { Task = scope.Shown(r.Task) },
            ListServicesResponse r => new ListServicesResponse { Services = { r.Services.Where(scope.MayRead).Select(scope.Shown) } },
            ListServiceStatusesResponse r => new ListServiceStatusesResponse { Statuses = { r.Statuses.Select(s => scope.MayRead(scope.View.Find<Service>(s.ServiceId)) ? s : new() { ServiceId = s.ServiceId }) } },
            ListTasksResponse r => new ListTasksResponse { Tasks = { r.Tasks.Where(scope.MayRead).Select(scope.Shown) } },
            ListAssessmentsResponse r => new ListAssessmentsResponse
            {
                Assessments = { r.Assessments.Where(a => scope.MayRead(a.Service)).Select(scope.WithoutCredentials) },
            },
            ListNetworksResponse r => new ListNetworksResponse { Networks = { r.Networks.Where(scope.MayRead) } },
            ListSecretsResponse r => new ListSecretsResponse { Secrets = { r.Secrets.Where(scope.MayRead) } },
            ListConfigsResponse r => new ListConfigsResponse { Configs = { r.Configs.Where(scope.MayRead) } },
            ListVolumesResponse r => new ListVolumesResponse { Volumes = { r.Volumes.Where(scope.MayRead) } },
            ListLocalVolumesResponse r => new ListLocalVolumesResponse { Volumes = { r.Volumes.Where(v => scope.MayMount(v.Name)) }, Warnings = { r.Warnings } },
            ListGrantsResponse r => new ListGrantsResponse { Stacks = { r.Stacks.Where(scope.Concerns) } },
            ListRoutesResponse r => new ListRoutesResponse { Routes = { r.Routes.Where(s => scope.MayRead(scope.View.Find<Service>(s.ServiceId))) }, IngressEnabled = r.IngressEnabled },
            ListImagesResponse r => new ListImagesResponse
            {
                Images = { r.Images.Where(i => DeployerImages.MayUse(scope.Stacks, i.Image.Name)).Select(scope.Shown) },
                Managers = r.Managers,
                Warnings = { r.Warnings },
            },
            ListUsageResponse r => new ListUsageResponse { Rows = { r.Rows.Where(row => scope.MayReadUsage(row.Id)) } },
            ListProblemsResponse r => new ListProblemsResponse
            {
                Problems = { scope.Shown(r.Problems) },
                Pending = { scope.Shown(r.Pending) },
            },
            _ => response,
        };
    }

    // A retirement names the services and volumes of other stacks.
    private static Node WithoutMaintenance(Node node) => new(node) { SshDestination = "", Retirement = null };

    // Without the problems of the swarm that affect it, a stack that is down would look healthy.
    private static IEnumerable<Problem> Shown(this DeployerScope scope, IEnumerable<Problem> problems)
    {
        var hasRoutes = scope.View.Services.HoldingKey(StoreKeys.UseOfRoutes).Any(scope.MayRead);
        return problems.Where(problem => scope.MayRead(problem.Object)
            || ProblemQueries.AffectsAll(problem)
            || (hasRoutes && ProblemQueries.AffectsRoutes(problem)));
    }

    private static bool MayRead(this DeployerScope scope, ProblemObject item) => item.Type switch
    {
        ProblemObject.Types.Type.Service => scope.MayRead(scope.View.Find<Service>(item.Id)),
        ProblemObject.Types.Type.Route => scope.MayRead(scope.View.Find<Service>(item.ServiceId)),
        ProblemObject.Types.Type.Stack => scope.Covers(item.Id),
        ProblemObject.Types.Type.Volume => scope.MayMount(item.Id),
        ProblemObject.Types.Type.Image => DeployerImages.MayUse(scope.Stacks, item.Name),
        _ => false,
    };

    private static bool MayReadUsage(this DeployerScope scope, string id) =>
        scope.View.Find<Node>(id) is not null || scope.MayRead(scope.View.Find(ObjectKind.Service, id) ?? scope.View.Find(ObjectKind.Task, id));

    private static ImageStatus Shown(this DeployerScope scope, ImageStatus status) =>
        new() { Image = status.Image, Copies = status.Copies, Services = { status.Services.Where(name => scope.MayRead(scope.View.FindByName<Service>(name))) } };

    private static ServiceAssessment WithoutCredentials(this DeployerScope scope, ServiceAssessment assessment)
    {
        if (scope.Owns(assessment.Service))
        {
            return assessment;
        }

        var shown = new ServiceAssessment(assessment) { Service = scope.Shown(assessment.Service) };
        foreach (var task in shown.Slots.SelectMany(slot => slot.Failures.Append(slot.Task)))
        {
            task.Spec.Container?.PullOptions = null;
        }

        return shown;
    }

    // A grant of logs does not include the service's registry credentials.
    private static T Shown<T>(this DeployerScope scope, T item)
        where T : IStoreObject, IDeepCloneable<T>
    {
        if (scope.Owns(item))
        {
            return item;
        }

        var shown = item.Clone();
        (shown as SwarmTask)?.Spec.Container?.PullOptions = null;
        (shown as Service)?.Spec.Task.Container?.PullOptions = null;
        (shown as Service)?.PreviousSpec = null;
        return shown;
    }
}
