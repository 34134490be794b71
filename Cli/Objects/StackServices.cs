using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Compose.Projects;
using SwarmOrleans.Compose.Stacks;
using SwarmOrleans.Contracts;
using ControlRpc = SwarmOrleans.Contracts.Control;

namespace SwarmOrleans.Cli.Objects;

/// <summary>Finds the deployed services of a stack or project.</summary>
internal static class StackServices
{
    /// <summary>The services of a stack, or of all for an empty name. Those that are being removed have gone for their users.</summary>
    public static async Task<IReadOnlyList<Service>> ListAsync(
        ControlRpc.ControlClient client, string stack, bool leaving, CancellationToken cancellationToken, ILookup<string, string>? filters = null)
    {
        var filter = new ListServicesRequest.Types.Filters { IdPrefixes = { filters?["id"] ?? [] }, NamePrefixes = { filters?["name"] ?? [] } };
        ListFlags.AddLabels(filter.Labels, filters?["label"] ?? []);
        filter.Labels[StackNames.StackLabel] = stack;
        return [.. (await client.ListServicesAsync(new ListServicesRequest { Filters = filter }, cancellationToken: cancellationToken)).Services.Where(s => s.PendingDelete == leaving)];
    }

    /// <summary>What the files call a deployed service.</summary>
    public static string KeyOf(string project, ServiceSpec spec)
    {
        var name = spec.Annotations.Name;
        var hasPrefix = name.StartsWith($"{project}_", StringComparison.Ordinal);
        return spec.Task.Project?.Service ?? (hasPrefix ? name[(project.Length + 1)..] : name);
    }

    public static async Task<IReadOnlyList<Service>> NamedAsync(ControlRpc.ControlClient client, string project, string[] names, CancellationToken cancellationToken)
    {
        var services = await ListAsync(client, project, leaving: false, cancellationToken);
        return services.Count == 0 ? throw new CommandException($"project {project} is not deployed")
            : names.Length == 0 ? services
            : [.. names.Distinct().Select(n => services.FirstOrDefault(s => s.Spec.Annotations.Name == ProjectNames.Service(project, n)) ?? throw new CommandException($"project {project} has no service {n}"))];
    }
}
