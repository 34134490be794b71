using System.Reflection;
using Orleans;
using SwarmOrleans.GrainInterfaces;
using SwarmOrleans.Silo.Grains;

namespace SwarmOrleans.Tests.Unit.House;

/// <summary>
/// The names and numbers by which silos of different releases understand each other. Orleans derives them from the
/// source: from the names of types and assemblies, and from the signatures of methods.
/// </summary>
internal static class GrainWireNames
{
    private const BindingFlags AllMembers = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    public static IEnumerable<string> All()
    {
        Assembly[] assemblies = [typeof(IServiceGrain).Assembly, typeof(INodeUsageGrain).Assembly];
        return assemblies.SelectMany(assembly => assembly.GetTypes())
            .Where(type => type.Namespace?.StartsWith("SwarmOrleans", StringComparison.Ordinal) == true)
            .SelectMany(Describe);
    }

    private static IEnumerable<string> Describe(Type type)
    {
        var name = $"{NameOf(type)} in {type.Assembly.GetName().Name}";
        if (type.IsAssignableTo(typeof(IGrain)) && (type.IsInterface || !type.IsAbstract))
        {
            yield return $"grain {name}";
            foreach (var method in type.IsInterface ? type.GetMethods() : [])
            {
                yield return $"grain {name}: {NameOf(method)}";
            }
        }

        if (!type.IsDefined(typeof(GenerateSerializerAttribute)))
        {
            yield break;
        }

        yield return $"serialized {name}";
        foreach (var member in type.GetMembers(AllMembers))
        {
            if (member.GetCustomAttribute<IdAttribute>() is { } id)
            {
                yield return $"serialized {name}: id {id.Id} {member}";
            }
        }

        // A record's parameters are numbered by their position.
        foreach (var parameter in type.GetMethod("Deconstruct")?.GetParameters() ?? [])
        {
            var field = $"{parameter.ParameterType.GetElementType()} {parameter.Name}";
            yield return $"serialized {name}: position {parameter.Position} {field}";
        }
    }

    // An alias changes the name on the wire too.
    private static string NameOf(MemberInfo member) =>
        member.GetCustomAttribute<AliasAttribute>()?.Alias ?? $"{member}";
}
