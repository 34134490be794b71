namespace SwarmOrleans.Contracts;

public sealed partial class IngressConfig : IStoreObject
{
    /// <summary>The id of the only row. No host name is equal to it.</summary>
    public const string RowId = "_ingress";

    ObjectKind IStoreObject.Kind => ObjectKind.IngressConfig;
}

public sealed partial class HostCertificate : IStoreObject
{
    ObjectKind IStoreObject.Kind => ObjectKind.HostCertificate;
}

public sealed partial class SecretCertificate
{
    /// <summary>Whether it names the host or the host's wildcard.</summary>
    public bool Covers(string host) => Names.Contains(host) || Names.Contains(Wildcards.Of(host));
}

public sealed partial class ServiceRoute
{
    /// <summary>Host and path, which identify the route in the swarm.</summary>
    public string Name => Host + Path;

    /// <summary>Its requests go to the service's tasks: it is no redirect.</summary>
    public bool IsForwarded => Redirect.Length == 0;
}

public sealed partial class ProxyBackend
{
    /// <summary>The port at which the task serves the route.</summary>
    public int PortFor(uint targetPort) => (int)Ports.GetValueOrDefault(targetPort, targetPort);
}
