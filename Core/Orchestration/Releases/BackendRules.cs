using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Databases;
using SwarmOrleans.Orchestration.Objects;

namespace SwarmOrleans.Orchestration.Releases;

/// <summary>Which dependencies of a routed service may be application servers behind it (REL-20). Pure.</summary>
internal static class BackendRules
{
    /// <summary>Whether its ports may be asked for HTTP and FastCGI. A database would log that as an error.</summary>
    public static bool MayBeBackend(Service service) =>
        service.Spec is { Task: { Project.IsMigration: false, Container: { } container } }
        && !service.IsJob()
        && !service.Spec.IsRouted()
        && DatabaseSpecs.KindOf(container) is null;

    /// <summary>The project has built its image, and it runs no database server.</summary>
    public static bool IsApplication(ServiceSpec spec) =>
        spec.Task.Container is { } container
        && SwarmImage.IsNamedBy(container.Image)
        && DatabaseSpecs.KindOf(container) is null;
}
