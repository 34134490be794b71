namespace SwarmOrleans.Contracts;

/// <summary>Recognizes a bind mount of the Docker engine's socket.</summary>
public static class DockerSocketMount
{
    /// <summary>Service label that selects the API behind the mount: <c>swarm</c> or <c>engine</c>.</summary>
    public const string Label = "swarmorleans.docker-socket";

    /// <summary>Describes the access of a service whose <see cref="ContainerSpec.SwarmSocket"/> is set.</summary>
    public const string Notice =
        "the mounted docker.sock serves the swarm's API: on a manager, tasks have full control of the swarm "
        + $"(opt out with the service label {Label}=engine); stock Docker engines mount their own socket";

    /// <summary>Whether the mount's source is <c>/var/run/docker.sock</c> or <c>/run/docker.sock</c>.</summary>
    public static bool Matches(Mount mount) => mount is { Type: Mount.Types.Type.Bind }
        && mount.Source.Split('/').Where(part => part is not ("" or ".")).ToArray() is ["var", "run", "docker.sock"] or ["run", "docker.sock"];

    /// <summary>Whether a deployment gives a service access to the swarm that it did not have.</summary>
    public static bool IsNewAccess(ServiceSpec? old, ServiceSpec? next) => next?.Task?.Container?.SwarmSocket == true && old?.Task?.Container?.SwarmSocket != true;
}
