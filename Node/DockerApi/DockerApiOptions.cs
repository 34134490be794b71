using System.Net;
using SwarmOrleans.EngineApi.Sockets;

namespace SwarmOrleans.Daemon.DockerApi;

/// <summary>The listeners and settings of the Docker API.</summary>
/// <param name="Sockets">None: it is not served.</param>
/// <param name="Addresses">For clients that come over the network with a login.</param>
/// <param name="Names">Names by which those reach this machine, beside its host name and addresses.</param>
/// <param name="Group">The group that may use the sockets; null for <c>docker</c>, if there is one.</param>
/// <param name="EngineSocket">The engine that gets what is no business of the swarm; null for none.</param>
/// <param name="PlainRegistries">Registries, host:port, that may be asked without TLS.</param>
internal sealed record DockerApiOptions(
    IReadOnlyList<ApiSocket> Sockets, IReadOnlyList<IPEndPoint> Addresses, IReadOnlyList<string> Names, string? Group, string? EngineSocket, IReadOnlyList<string> PlainRegistries)
{
    /// <summary>An additional socket of mode 0600 that also exposes the local engine; null for none.</summary>
    public ApiSocket? LocalSocket { get; init; }
}
