using Grpc.Core;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Hosting.Client;

/// <summary>The services of a swarm, their problems by service ID, and the proxy's settings.</summary>
internal sealed record ServiceList(
    IReadOnlyList<ServiceAssessment> Services, ILookup<string, Problem> Problems, IngressSpec? Proxy)
{
    public static async Task<ServiceList> ReadAsync(ChannelBase manager, CallOptions options)
    {
        var services = (await new Control.ControlClient(manager).ListServicesAsync(new(), options)).Services;
        if (services.Count == 0)
        {
            return new ServiceList([], Array.Empty<Problem>().ToLookup(ServiceIdOf), Proxy: null);
        }

        var request = new ListAssessmentsRequest { ServiceIds = { services.Select(service => service.Id) } };
        var assessed = await new Assessments.AssessmentsClient(manager).ListAssessmentsAsync(request, options);
        var problems = await new Problems.ProblemsClient(manager).ListProblemsAsync(new(), options);
        var ingress = await new IngressControl.IngressControlClient(manager).GetIngressAsync(new(), options);
        return new ServiceList(assessed.Assessments, problems.Problems.ToLookup(ServiceIdOf), ingress.Spec);
    }

    private static string ServiceIdOf(Problem problem) =>
        problem.Object is { ServiceId.Length: > 0 } route ? route.ServiceId : problem.Object?.Id ?? "";
}
