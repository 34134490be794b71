using System.Collections;
using System.Xml.Linq;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Serialization.Configuration;
using Orleans.Serialization.Invocation;
using Orleans.Serialization.Serializers;
using SwarmOrleans.Silo.Hosting;

namespace SwarmOrleans.Tests.Silo.Native;

/// <summary>
/// Finds the generic types that Orleans makes at run time, by having it create the codec and copier of everything that
/// a silo can send. The native compiler cannot see those, and needs code of its own for each one over a value type.
/// </summary>
internal sealed class CodecDirectives : IServiceProvider
{
    private static readonly string[] Shipped =
    [
        "Orleans.Core", "Orleans.Core.Abstractions", "Orleans.Persistence.Memory", "Orleans.Runtime",
        "Orleans.Serialization", "Orleans.Serialization.Abstractions",
        "Silo", .. typeof(SiloHost).Assembly.GetReferencedAssemblies().Select(assembly => assembly.Name!),
    ];

    private readonly HashSet<Type> _made = [];
    private readonly HashSet<Type> _visited = [];
    private readonly ServiceProvider _container;
    private readonly TypeManifestOptions _manifest;
    private readonly CodecProvider _codecs;

    private CodecDirectives(IServiceCollection silo)
    {
        CodecServices.AddTo(silo, _ => this);
        _container = silo.BuildServiceProvider();
        _manifest = _container.GetRequiredService<IOptions<TypeManifestOptions>>().Value;
        _codecs = _container.GetRequiredService<CodecProvider>();
    }

    /// <summary>The content of an rd.xml file.</summary>
    public static string Of(IServiceCollection silo)
    {
        var finder = new CodecDirectives(silo);
        using var container = finder._container;
        finder.VisitAll();
        var types = finder._made.Where(IsOverValueType).Where(IsOfProduct);
        var assemblies = types.GroupBy(AssemblyOf).OrderBy(group => group.Key, StringComparer.Ordinal).Select(
            group => new XElement(
                "Assembly",
                new XAttribute("Name", group.Key),
                group.OrderBy(NameOf, StringComparer.Ordinal).Select(DirectiveOf)));
        var note = new XComment(" Generated: run CodecDirectivesTests with UPDATE_DIRECTIVES=1. ");
        return $"{new XDocument(note, new XElement("Directives", new XElement("Application", assemblies)))}\n";
    }

    public object? GetService(Type serviceType)
    {
        var service = serviceType == typeof(IServiceProvider) ? this : _container.GetService(serviceType);
        _made.Add(service?.GetType() ?? serviceType);
        return service;
    }

    private static XElement DirectiveOf(Type type) =>
        new("Type", new XAttribute("Name", NameOf(type)), new XAttribute("Dynamic", "Required All"));

    private static bool IsOverValueType(Type type) => Array.Exists(type.GenericTypeArguments, t => t.IsValueType);

    // Orleans' test host brings further assemblies.
    private static bool IsOfProduct(Type type)
    {
        var assembly = AssemblyOf(type);
        var isShipped = assembly.StartsWith("System.", StringComparison.Ordinal) || Shipped.Contains(assembly);
        return isShipped && type.GenericTypeArguments.All(IsOfProduct);
    }

    private static string AssemblyOf(Type type) => type.Assembly.GetName().Name!;

    private static string NameOf(Type type)
    {
        if (type.IsArray)
        {
            return $"{NameOf(type.GetElementType()!)}[]";
        }

        var arguments = string.Join(',', type.GenericTypeArguments.Select(t => $"[{NameOf(t)},{AssemblyOf(t)}]"));
        return arguments.Length > 0 ? $"{type.GetGenericTypeDefinition().FullName}[{arguments}]" : type.FullName!;
    }

    private IEnumerable<Type> SerializedTypes() => _manifest.Serializers
        .Concat(_manifest.FieldCodecs).Concat(_manifest.Copiers).Concat(_manifest.Converters)
        .Where(IsOfProduct)
        .SelectMany(codec => codec.GetInterfaces())
        .SelectMany(contract => contract.GenericTypeArguments);

    private void VisitAll()
    {
        foreach (var type in SerializedTypes())
        {
            Visit(type);
        }

        // The generic methods of the memory storage pass encoded state.
        var state = typeof(ReadOnlyMemory<byte>);
        var calls = SerializedTypes()
            .Where(type => type.IsGenericType && type.Name.Contains("IMemoryStorageGrain", StringComparison.Ordinal));
        foreach (var definition in calls.Select(call => call.GetGenericTypeDefinition()).Append(typeof(GrainState<>)))
        {
            Visit(definition.MakeGenericType(state));
        }

        // Some services are placeholders, which create their codec on first use.
        for (var count = 0; count < _made.Count;)
        {
            count = _made.Count;
            foreach (var argument in _made.SelectMany(type => type.GenericTypeArguments).ToList())
            {
                Visit(argument);
            }
        }
    }

    private void Visit(Type type)
    {
        if (type.ContainsGenericParameters || !_visited.Add(type))
        {
            return;
        }

        try
        {
            _codecs.TryGetCodec(type);
            _codecs.TryGetDeepCopier(type);
        }
        catch (Orleans.Serialization.CodecNotFoundException)
        {
            // It cannot be sent with a JIT either.
        }

        if (type.IsAssignableTo(typeof(IInvokable)) && type.BaseType?.GenericTypeArguments is [var result])
        {
            Visit(typeof(Response<>).MakeGenericType(result));
        }

        if (type is { IsInterface: true, IsGenericType: true } && type.IsAssignableTo(typeof(IEnumerable)))
        {
            VisitImplementations(type);
        }
    }

    // A field of a collection's interface is sent with the codec of its value.
    private void VisitImplementations(Type contract)
    {
        var arguments = contract.GenericTypeArguments;
        var collections = SerializedTypes()
            .Where(type => type.IsAssignableTo(typeof(IEnumerable)) && !type.IsInterface)
            .Where(type => type.GenericTypeArguments.Length == arguments.Length)
            .Select(type => type.GetGenericTypeDefinition().MakeGenericType(arguments))
            .Append(arguments[0].MakeArrayType());
        foreach (var collection in collections.Where(contract.IsAssignableFrom))
        {
            Visit(collection);
        }
    }
}
