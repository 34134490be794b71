using System.Globalization;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Compose.Projects;
using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Assessing;
using Condition = SwarmOrleans.Contracts.ServiceDependency.Types.Condition;

namespace SwarmOrleans.Cli.Commands.Stacks;

/// <summary>The flags of <c>compose up</c> that change the specs from the files. Pure.</summary>
internal static class UpAdjustments
{
    /// <summary>Applies a value of <c>--scale</c>.</summary>
    public static void Scale(Project project, string value)
    {
        var parts = value.Split('=');
        if (parts.Length != 2
            || !uint.TryParse(parts[1], NumberStyles.None, CultureInfo.InvariantCulture, out var count))
        {
            throw new InvalidValueException("--scale", value, "must be SERVICE=NUMBER");
        }

        var key = ProjectNames.KeyOf(project, parts[0]);
        var name = ProjectNames.Service(project.Name, key);
        var spec = project.Stack.Services.FirstOrDefault(service => service.Annotations.Name == name);
        if (spec is null || !project.Services.Selected.Contains(key))
        {
            throw new InvalidValueException("--scale", value, "must name a service that this command deploys");
        }

        if (spec.Replicated is null)
        {
            throw new InvalidValueException("--scale", value, "must name a replicated service");
        }

        spec.Replicated.Replicas = count;
    }

    /// <summary>A one-off task must not scale a dependency down to its number in the files.</summary>
    public static void KeepReplicas(IReadOnlyList<ServiceSpec> specs, IReadOnlyList<ServiceState> deployed)
    {
        foreach (var spec in specs.Where(spec => spec.Replicated is not null))
        {
            var state = deployed.FirstOrDefault(candidate => candidate.Name == spec.Annotations.Name);
            var present = state?.Service.Spec.Replicated?.Replicas ?? 0;
            spec.Replicated.Replicas = Math.Max(spec.Replicated.Replicas, present);
        }
    }

    /// <summary>
    /// Applies <c>--no-deps</c>. Managers would hold the rollout for a dependency that this deployment does not start,
    /// so those that are not met are dropped. The others stay, for the order of <c>down</c>.
    /// </summary>
    public static void DropUnmetDependencies(IReadOnlyList<ServiceSpec> specs, IReadOnlyList<ServiceState> deployed)
    {
        var included = specs.Select(spec => spec.Annotations.Name).ToHashSet(StringComparer.Ordinal);
        foreach (var spec in specs)
        {
            var unmet = spec.DependsOn.Where(d => !included.Contains(d.Service) && !IsMet(d, deployed)).ToList();
            foreach (var dependency in unmet)
            {
                spec.DependsOn.Remove(dependency);
            }
        }
    }

    private static bool IsMet(ServiceDependency dependency, IReadOnlyList<ServiceState> deployed)
    {
        var state = deployed.FirstOrDefault(candidate => candidate.Name == dependency.Service);
        if (state is null || state.Service.Wait() is not null || state.Service.IsStopped())
        {
            return false;
        }

        var progress = state.Progress;
        return dependency.Condition switch
        {
            Condition.Completed => progress.HasCompleted,
            Condition.Healthy => progress.HasConverged && (progress.IsJob || progress.Exited is null),
            _ => progress.HasConverged,
        };
    }
}
