using SwarmOrleans.Compose.Stacks;

namespace SwarmOrleans.Compose.Projects;

/// <summary>Finds the objects of a project that the swarm, which ignores case, would take for one.</summary>
internal static class NameCollisions
{
    /// <summary>An error for each object whose name an earlier one has.</summary>
    public static IEnumerable<string> Of(Stack stack)
    {
        foreach (var same in stack.Locations.GroupBy(item => item.Key, StringComparer.OrdinalIgnoreCase))
        {
            var used = same.Where(item => IsDeployed(stack, item.Key)).ToList();
            foreach (var (name, location) in used.Skip(1))
            {
                yield return $"{location}: {name} differs from {used[0].Key} only by case, "
                    + "which a cluster ignores in names; rename one of them";
            }
        }
    }

    private static bool IsDeployed(Stack stack, string kindAndName)
    {
        var parts = kindAndName.Split(' ', 2);
        return parts[0] switch
        {
            "network" => stack.Networks.Any(network => network.Name == parts[1] && network.Spec is not null),
            "secret" => stack.Secrets.Any(secret => secret.Name == parts[1] && secret.Spec is not null),
            "config" => stack.Configs.Any(config => config.Name == parts[1] && config.Spec is not null),
            _ => true,
        };
    }
}
