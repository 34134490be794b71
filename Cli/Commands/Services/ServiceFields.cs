using System.Globalization;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Contracts;
using Mode = SwarmOrleans.Contracts.ServiceSpec.ModeOneofCase;
using Status = SwarmOrleans.Contracts.ListServiceStatusesResponse.Types.ServiceStatus;

namespace SwarmOrleans.Cli.Commands.Services;

/// <summary>A service as <c>--format</c> sees it, with the fields of <c>docker service ls</c>.</summary>
internal static class ServiceFields
{
    public static readonly ListFormat Format = new("ID", "Name", "Mode", "Replicas", "Image", "Ports");

    public static readonly Dictionary<Mode, string> Modes = new()
    {
        [Mode.Replicated] = "replicated",
        [Mode.Global] = "global",
        [Mode.ReplicatedJob] = "replicated-job",
        [Mode.GlobalJob] = "global-job",
    };

    public static Dictionary<string, object?> Of(Service service, Status status) => new()
    {
        ["ID"] = DockerText.ShortId(service.Id),
        ["Name"] = service.Spec.Annotations.Name,
        ["Mode"] = Modes.GetValueOrDefault(service.Spec.ModeCase, "").Replace('-', ' '),
        ["Replicas"] = Replicas(service.Spec, status),
        ["Image"] = DockerText.WithoutDigest(service.Spec.Task.Container?.Image ?? ""),
        ["Ports"] = DockerText.PublishedPorts(Ports.Of(service)),
    };

    private static string Replicas(ServiceSpec spec, Status status)
    {
        var (ready, maximum) = ($"{status.RunningTasks}/{status.DesiredTasks}", spec.Task.Placement?.MaxReplicas ?? 0);
        return spec.ModeCase switch
        {
            Mode.ReplicatedJob => string.Create(CultureInfo.InvariantCulture, $"{ready} ({status.CompletedTasks}/{spec.ReplicatedJob.TotalCompletions} completed)"),
            Mode.GlobalJob => string.Create(CultureInfo.InvariantCulture, $"{ready} ({status.CompletedTasks}/{status.DesiredTasks + status.CompletedTasks} completed)"),
            Mode.Replicated when maximum > 0 => string.Create(CultureInfo.InvariantCulture, $"{ready} (max {maximum} per node)"),
            _ => ready,
        };
    }
}
