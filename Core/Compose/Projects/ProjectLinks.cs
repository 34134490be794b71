using SwarmOrleans.Compose.Stacks;
using SwarmOrleans.Compose.Yaml;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Compose.Projects;

/// <summary>Applies the settings of one service that concern another.</summary>
internal static class ProjectLinks
{
    /// <summary>The dependencies with <c>restart: true</c>.</summary>
    public static IEnumerable<RestartLink> RestartLinksOf(string project, StackMap model) =>
        from service in model["services"].Children()
        from dependency in service.Value.Child("depends_on").Children()
        where MapReader.ForProject((StackMap)dependency.Value, new Warnings()).Flag("restart") == true
        select new RestartLink
        {
            Service = ProjectNames.Service(project, service.Key),
            Dependency = ProjectNames.Service(project, dependency.Key),
        };

    /// <summary>A link is a dependency and an alias of its target. An optional dependency on a disabled service is dropped.</summary>
    public static void Resolve(string project, StackMap model, IReadOnlyList<ServiceSpec> services)
    {
        var byName = services.ToDictionary(s => s.Annotations.Name, StringComparer.Ordinal);
        foreach (var (entry, spec) in model["services"].Children().Zip(services))
        {
            var links = entry.Value.Child("links").AsItems().Select(l => l.AsText()!.Split(':', 2)).Select(l => (Target: ProjectNames.Service(project, l[0]), Alias: l[^1])).ToList();
            var dependencies = spec.DependsOn.Concat(links.Select(l => new ServiceDependency { Service = l.Target }))
                .Where(d => byName.ContainsKey(d.Service)).DistinctBy(d => d.Service).OrderBy(d => d.Service, StringComparer.Ordinal).ToList();
            spec.DependsOn.Clear();
            spec.DependsOn.AddRange(dependencies);
            foreach (var (target, alias) in links)
            {
                foreach (var network in byName[target].Task.Networks.Where(n => n.Aliases.Count > 0 && !n.Aliases.Contains(alias)))
                {
                    network.Aliases.Add(alias);
                }
            }
        }
    }
}
