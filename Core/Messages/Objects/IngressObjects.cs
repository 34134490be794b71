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
    public bool Covers(string host)
    {
        var served = KeptFor.Count > 0 ? KeptFor : Names;
        return served.Contains(host) || served.Contains(Wildcards.Of(host));
    }
}

public sealed partial class ServiceRoute
{
    /// <summary>Host and path, which identify the route in the swarm.</summary>
    public string Name => Host + Path;

    /// <summary>Its requests go to the service's tasks: it is no redirect.</summary>
    public bool IsForwarded => Redirect.Length == 0;

    /// <summary>It redirects to a path or a URL, not just to another host.</summary>
    public bool RedirectsToPath => Redirect.Contains('/', StringComparison.Ordinal);

    /// <summary>Its clients need a password, or the consent of an authentication service.</summary>
    public bool IsAuthenticated => BasicAuth.Length + ForwardAuth.Length > 0;

    /// <summary>It has authentication or an allow-list.</summary>
    public bool IsProtected => IsAuthenticated || Allow.Count > 0;

    /// <summary>Whether its path is a prefix of this one, in whole segments.</summary>
    public bool Covers(string path) => $"{path}/".StartsWith($"{Path}/", StringComparison.OrdinalIgnoreCase);
}

public sealed partial class ConsoleSpec
{
    /// <summary>The id of the proxy item that redirects to the console. No service has it.</summary>
    public const string ItemId = "_console";

    /// <summary>Where browsers find the console.</summary>
    public string Url => Port == 443 ? $"https://{Host}" : $"https://{Host}:{Port}";
}

public sealed partial class ProxyBackend
{
    /// <summary>The port at which the task serves the route.</summary>
    public int PortFor(uint targetPort) => (int)Ports.GetValueOrDefault(targetPort, targetPort);
}
