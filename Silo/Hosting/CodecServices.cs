using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;
using Orleans.Serialization.Configuration;
using Orleans.Serialization.Serializers;

namespace SwarmOrleans.Silo.Hosting;

/// <summary>
/// The services of Orleans' codecs. Without a JIT, the container refuses to close an open generic service over a value
/// type, such as <c>IFieldCodec&lt;GrainId&gt;</c>, even if its code has been compiled.
/// </summary>
internal sealed class CodecServices(IServiceProvider container, IServiceCollection registrations) : IServiceProvider
{
    private readonly ConcurrentDictionary<Type, object> _closed = new();
    private readonly ILookup<Type, Type?> _open = registrations
        .Where(service => service.ServiceType.IsGenericTypeDefinition && !service.IsKeyedService)
        .ToLookup(service => service.ServiceType, service => service.ImplementationType);

    /// <summary>Makes the codecs get their services from what <paramref name="wrap"/> makes of the container.</summary>
    /// <remarks>Orleans reads the interfaces of every codec, so it needs the metadata of this unused tuple.</remarks>
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicConstructors, typeof(ValueTuple<,,,,,,,>))]
    public static void AddTo(IServiceCollection services, Func<IServiceProvider, IServiceProvider> wrap)
    {
        services.Replace(ServiceDescriptor.Singleton(container =>
            new CodecProvider(wrap(container), container.GetRequiredService<IOptions<TypeManifestOptions>>())));

        // These make codecs too, such as that of grain references.
        for (var i = 0; i < services.Count; i++)
        {
            var maker = services[i];
            if (maker.ServiceType == typeof(ISpecializableCodec) && maker.ImplementationType is not null)
            {
                services[i] = ServiceDescriptor.Singleton(
                    maker.ServiceType,
                    container => ActivatorUtilities.CreateInstance(
                        container.GetRequiredService<CodecProvider>().Services, maker.ImplementationType));
            }
        }
    }

    public object? GetService(Type serviceType)
    {
        if (serviceType == typeof(IServiceProvider))
        {
            return this;
        }

        var hasValueType = Array.Exists(serviceType.GenericTypeArguments, argument => argument.IsValueType);
        if (hasValueType && _open[serviceType.GetGenericTypeDefinition()].LastOrDefault() is { } implementation)
        {
            return _closed.GetOrAdd(serviceType, Create, implementation);
        }

        return container.GetService(serviceType);
    }

    [UnconditionalSuppressMessage("AOT", "IL3050", Justification = "CodecDirectivesTests lists the instantiations.")]
    [UnconditionalSuppressMessage("Trimming", "IL2055", Justification = "As above.")]
    [UnconditionalSuppressMessage("Trimming", "IL2067", Justification = "As above.")]
    private object Create(Type service, Type implementation) =>
        ActivatorUtilities.CreateInstance(this, implementation.MakeGenericType(service.GenericTypeArguments));
}
