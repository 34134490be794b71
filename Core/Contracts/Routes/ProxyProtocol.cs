using System.Buffers.Binary;
using Google.Protobuf;

namespace SwarmOrleans.Contracts;

/// <summary>How an agent starts its ingress proxy and talks to it: length-prefixed messages on a unix socket in the state directory.</summary>
public static class ProxyProtocol
{
    /// <summary>The command of <c>swarmd</c>. Its arguments are the state directory and, optionally, the user and group ids to switch to.</summary>
    public const string Command = "ingress-proxy";

    /// <summary>The stream on which an agent sends a manager its <see cref="ProxyStatus"/>.</summary>
    public const string StatusStream = "proxy-status";

    /// <summary>Every proxy answers this path on its HTTP port with the ACME thumbprint, which identifies the swarm.</summary>
    public const string ProbePath = "/.well-known/swarmorleans-ingress";

    /// <summary>Followed by a digest in decimal, it tells whether the proxy has applied that protection.</summary>
    public const string ProtectionProbe = ProbePath + "?protection=";

    /// <summary>Followed by a node's ID, it answers whether this is the proxy of that node.</summary>
    public const string NodeProbe = ProbePath + "?node=";

    /// <summary>
    /// Proxies connect to a task at its node's address from this port and above. Linux gives those to no other client
    /// by default, so the task's agent knows which connections to wait for.
    /// </summary>
    public const int FirstSourcePort = 61000;

    /// <summary>By this header, an application can tell the swarm's tests from visitors.</summary>
    public const string TestUserAgent = "SwarmOrleans-Test";

    private const int MaxMessageBytes = 256 << 20;

    /// <summary>Differs for each version and commit. An agent replaces a proxy of another build.</summary>
    public static string Build { get; } = typeof(ProxyProtocol).Module.ModuleVersionId.ToString();

    /// <summary>The proxy's control socket.</summary>
    public static string SocketIn(string stateDirectory) => Path.Combine(stateDirectory, "proxy.sock");

    /// <summary>The socket on which a proxy gives its listening sockets to its successor.</summary>
    public static string HandoverSocketIn(string stateDirectory) => Path.Combine(stateDirectory, "ports.sock");

    /// <summary>The socket on which a proxy takes a <see cref="PageTestRequest"/>, one for each connection.</summary>
    public static string TestSocketIn(string stateDirectory) => Path.Combine(stateDirectory, "tests.sock");

    /// <summary>The proxy exits when this file is deleted, as it is when the node leaves its swarm.</summary>
    public static string PidFileIn(string stateDirectory) => Path.Combine(stateDirectory, "worker", "proxy.pid");

    /// <summary>Writes one message.</summary>
    public static ValueTask WriteAsync(Stream stream, IMessage message, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(stream);
        ArgumentNullException.ThrowIfNull(message);
        var bytes = new byte[sizeof(int) + message.CalculateSize()];
        BinaryPrimitives.WriteInt32BigEndian(bytes, bytes.Length - sizeof(int));
        message.WriteTo(bytes.AsSpan(sizeof(int)));
        return stream.WriteAsync(bytes, cancellationToken);
    }

    /// <summary>Reads one message.</summary>
    /// <exception cref="IOException">The stream has ended, or the message is invalid.</exception>
    public static async Task<T> ReadAsync<T>(Stream stream, CancellationToken cancellationToken)
        where T : IMessage<T>, new()
    {
        ArgumentNullException.ThrowIfNull(stream);
        var (prefix, message) = (new byte[sizeof(int)], new T());
        await stream.ReadExactlyAsync(prefix, cancellationToken);
        var bytes = BinaryPrimitives.ReadUInt32BigEndian(prefix) is <= MaxMessageBytes and var length ? new byte[length] : throw new IOException("the message is too large");
        await stream.ReadExactlyAsync(bytes, cancellationToken);
        message.MergeFrom(bytes);
        return message;
    }
}
