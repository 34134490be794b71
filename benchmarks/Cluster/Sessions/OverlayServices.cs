using System.Diagnostics;
using SwarmOrleans.Benchmarks.ClusterLoad.Loads;
using SwarmOrleans.Contracts;
using ControlClient = SwarmOrleans.Contracts.Control.ControlClient;

namespace SwarmOrleans.Benchmarks.ClusterLoad.Sessions;

/// <summary>The tasks of the sessions load: one for each agent, each on an overlay network.</summary>
internal static class OverlayServices
{
    private const int TasksPerService = 100;

    /// <summary>
    /// Deploys a published service, and services of 100 tasks for the rest. Each has its own network.
    /// </summary>
    public static async Task DeployAsync(ControlClient control, int tasks, int published)
    {
        var left = tasks;
        for (var number = 0; left > 0; number++)
        {
            var isPublished = number == 0 && published > 0;
            var replicas = Math.Min(left, isPublished ? published : TasksPerService);
            var id = await CreateAsync(control, $"service-{number}", replicas, isPublished);
            await LoadServices.RunningAsync(control, id, replicas, Stopwatch.StartNew());
            left -= replicas;
        }
    }

    private static async Task<string> CreateAsync(ControlClient control, string name, int replicas, bool isPublished)
    {
        var network = new NetworkSpec { Annotations = new Annotations { Name = name } };
        var spec = LoadServices.Spec(name, replicas);
        if (isPublished)
        {
            network.Ipam = new IPAMOptions { Configs = { new IPAMConfig { Subnet = "10.200.0.0/16" } } };
            spec.Endpoint = new EndpointSpec { Ports = { new PortConfig { TargetPort = 80, PublishedPort = 8080 } } };
        }

        var created = await control.CreateNetworkAsync(new CreateNetworkRequest { Spec = network });
        spec.Task.Networks.Add(new NetworkAttachmentConfig { Target = created.Network.Id });
        return (await control.CreateServiceAsync(new CreateServiceRequest { Spec = spec })).Service.Id;
    }
}
