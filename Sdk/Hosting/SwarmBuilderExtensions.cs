using System.Net;
using System.Net.Sockets;
using Aspire.Hosting.ApplicationModel;
using SwarmOrleans.Hosting;
using SwarmOrleans.Hosting.Programs;

namespace Aspire.Hosting;

/// <summary>Puts a swarm into an application.</summary>
public static class SwarmBuilderExtensions
{
    private const string SocketVariable = "SWARM_SOCKET";
    private const string ContainerSocketDirectory = "/run/swarm";

    /// <summary>Adds a swarm of nodes that run on this machine as processes.</summary>
    /// <param name="builder">The application.</param>
    /// <param name="name">Name of the resource.</param>
    /// <param name="managers">Number of managers.</param>
    /// <param name="workers">Number of workers.</param>
    /// <param name="port">Port on which the first node listens for the others; theirs follow. Null for any that are free.</param>
    public static IResourceBuilder<SwarmResource> AddSwarm(
        this IDistributedApplicationBuilder builder, [ResourceName] string name, int managers = 3, int workers = 2, int? port = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ThrowIfNotWithin(managers, 1, SwarmResource.MaxManagers, nameof(managers));
        ThrowIfNotWithin(workers, 0, SwarmResource.MaxWorkers, nameof(workers));
        ThrowIfNotWithin(port ?? 1, 1, ushort.MaxValue - managers - workers + 1, nameof(port));

        // The nodes of a second swarm bear its name too: names of resources are unique.
        var prefix = builder.Resources.OfType<SwarmResource>().Any() ? $"{name}-" : "";
        var swarm = new SwarmResource(name);
        var programs = SwarmPrograms.Find(builder.AppHostAssembly);
        swarm.Swarmctl = programs.Swarmctl;
        var consoles = FreePorts(port is null ? (2 * managers) + workers : managers);
        var ports = port is { } first ? [.. Enumerable.Range(first, managers + workers)] : consoles[managers..];
        swarm.Nodes =
        [
            .. ports.Select((p, i) =>
            {
                var hostname = i < managers ? $"manager-{i + 1}" : $"worker-{i - managers + 1}";
                return new SwarmNodeResource(prefix + hostname, swarm, hostname, p, i < managers ? consoles[i] : null, programs.Swarmd);
            }),
        ];
        return builder.AddWhole(swarm, programs);
    }

    /// <summary>Says how the nodes run their tasks; by default as containers where Docker's engine answers, else as processes.</summary>
    public static IResourceBuilder<SwarmResource> WithExecutor(this IResourceBuilder<SwarmResource> builder, SwarmExecutor executor)
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Resource.Executor = Enum.IsDefined(executor) ? executor : throw new ArgumentOutOfRangeException(nameof(executor));
        return builder;
    }

    /// <summary>Keeps the swarm's state in a directory, so that the next start finds its services again.</summary>
    public static IResourceBuilder<SwarmResource> WithStateDirectory(this IResourceBuilder<SwarmResource> builder, string path)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrWhiteSpace(path);
        (builder.Resource.StateDirectory, builder.Resource.IsTemporary) = (Path.GetFullPath(path, builder.ApplicationBuilder.AppHostDirectory), false);
        return builder;
    }

    /// <summary>Starts a node again when its process dies by itself.</summary>
    public static IResourceBuilder<SwarmResource> WithNodeRestart(this IResourceBuilder<SwarmResource> builder)
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Resource.RestartsNodes = true;
        return builder;
    }

    /// <summary>
    /// Gives a resource the path of the swarm's control socket, as <c>ConnectionStrings__NAME</c> and as <c>SWARM_SOCKET</c>, which <c>swarmctl</c> reads.
    /// A container gets the socket mounted.
    /// </summary>
    public static IResourceBuilder<T> WithReference<T>(this IResourceBuilder<T> builder, IResourceBuilder<SwarmResource> swarm)
        where T : IResourceWithEnvironment
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(swarm);
        var resource = swarm.Resource;
        var isContainer = builder.Resource is ContainerResource;
        if (isContainer)
        {
            // The directory, not the socket: that is another one after a manager has started again.
            builder.WithAnnotation(new ContainerMountAnnotation(resource.SocketDirectory, ContainerSocketDirectory, ContainerMountType.BindMount, isReadOnly: false));
        }

        string SocketPath() => isContainer ? $"{ContainerSocketDirectory}/{Path.GetFileName(resource.Socket)}" : resource.Socket;
        return builder.WithReferenceRelationship(resource)
            .WithEnvironment($"ConnectionStrings__{resource.Name}", SocketPath)
            .WithEnvironment(SocketVariable, SocketPath);
    }

    private static void ThrowIfNotWithin(int value, int least, int most, string name)
    {
        if (value < least || value > most)
        {
            throw new ArgumentOutOfRangeException(name, value, $"must be between {least} and {most}");
        }
    }

    // All are held at once, so that they differ.
    internal static List<int> FreePorts(int count)
    {
        var listeners = Enumerable.Range(0, count).Select(_ => new TcpListener(IPAddress.Loopback, 0)).ToList();
        listeners.ForEach(l => l.Start());
        var ports = listeners.Select(l => ((IPEndPoint)l.LocalEndpoint).Port).ToList();
        listeners.ForEach(l => l.Dispose());
        return ports;
    }
}
