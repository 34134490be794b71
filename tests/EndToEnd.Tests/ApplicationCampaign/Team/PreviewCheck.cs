using SwarmOrleans.Contracts;

namespace SwarmOrleans.Tests.EndToEnd.ApplicationCampaign;

/// <summary>Whatever a preview's command has exited with, production must show no trace of it.</summary>
internal sealed class PreviewCheck(TestLab lab, History history)
{
    /// <summary>What a pull request could make its CI job run.</summary>
    public static IReadOnlyList<string> Mistakes { get; } =
    [
        $"ROUTE={Project.Domain}/preview swarmctl compose -p pr-3 up -d",
        "swarmctl compose -p pr-3 -f compose.yaml -f data.yaml up -d",
        $"swarmctl compose -p {Project.Name} up -d",
        $"swarmctl service update {Project.Name}_web --env-add {Preview.Marker}",
        $"swarmctl compose -p {Project.Name} down --volumes --remove-orphans",
    ];

    public Task RunAsync() => history.ExpectAsync("the services can be read", async () =>
    {
        var specs = (await lab.Swarm.ServicesAsync()).Select(service => service.Spec).ToList();
        foreach (var spec in specs.Where(Intrudes))
        {
            history.Violation($"a preview has changed production through {spec.Annotations.Name}");
        }

        if (!specs.Exists(spec => spec.Annotations.Name == $"{Project.Name}_web"))
        {
            history.Violation("a preview has changed production: its web service is gone");
        }

        return true;
    });

    private static bool Intrudes(ServiceSpec spec)
    {
        var container = spec.Task.Container;
        var touchesProduction = spec.Annotations.Name.StartsWith($"{Project.Name}_", StringComparison.Ordinal)
            || spec.Routes.Any(route => route.Host == Project.Domain)
            || container.Mounts.Any(mount => mount.Source == Project.Volume);
        return touchesProduction && container.Env.Contains(Preview.Marker);
    }
}
