using SwarmOrleans.Compose.Loading;
using SwarmOrleans.Compose.Stacks;
using SwarmOrleans.Compose.Yaml;

namespace SwarmOrleans.Compose.Projects;

/// <summary>Selects a project's services by profile and name, and checks their dependencies.</summary>
internal sealed class ServiceGraph
{
    private readonly Dictionary<string, MapReader> _services;

    public ServiceGraph(MapReader file, IReadOnlyList<string> profiles, IReadOnlyList<string> named)
    {
        _services = file.Named("services").ToDictionary(s => s.Name, s => file.MapOf($"services.{s.Name}", s.Value), StringComparer.Ordinal);
        if (named.FirstOrDefault(n => !_services.ContainsKey(n)) is { } unknown)
        {
            file.Fail($"no such service: {unknown}");
        }

        var active = profiles.Concat(named.SelectMany(n => _services[n].Texts("profiles"))).ToHashSet(StringComparer.Ordinal);
        Enabled = [.. _services.Where(s => active.Contains("*") || !s.Value.Texts("profiles").Any() || active.Overlaps(s.Value.Texts("profiles"))).Select(s => s.Key)];
        var all = WithDependencies(Enabled);
        Selected = named.Count > 0 ? WithDependencies(named) : all;
    }

    public IEnumerable<string> All => _services.Keys;

    /// <summary>The services without a profile or with an active one.</summary>
    public HashSet<string> Enabled { get; }

    /// <summary>The named services with their dependencies; all enabled ones if none is named.</summary>
    public HashSet<string> Selected { get; }

    private HashSet<string> WithDependencies(IEnumerable<string> roots)
    {
        var done = new HashSet<string>(StringComparer.Ordinal);
        foreach (var root in roots)
        {
            Visit([root], done);
        }

        return done;
    }

    private void Visit(string[] chain, HashSet<string> done)
    {
        var service = _services[chain[^1]];
        var links = service.List("links").Select(link => (Name: service.TextOf("links", link).Split(':')[0], Value: link));
        foreach (var (name, value) in service.Named("depends_on").Concat(links).Where(d => !done.Contains(d.Name)))
        {
            if (Enabled.Contains(name))
            {
                Visit(LoadLimits.Follow("depends_on", chain, name, value.Location), done);
            }
            else if (value is not StackMap || service.MapOf("depends_on", value).Flag("required") != false)
            {
                var cause = _services.TryGetValue(name, out var disabled) ? $"needs --profile {disabled.Texts("profiles").First()}" : "is not defined";
                throw new StackFileException(value.Location, $"depends_on: service {chain[^1]} depends on {name}, which {cause}");
            }
        }

        done.Add(chain[^1]);
    }
}
