using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Contexts;

/// <summary>A named way to reach a swarm.</summary>
/// <param name="Name">The name.</param>
/// <param name="Endpoints">One ssh:// URL, or manager addresses for mTLS.</param>
/// <param name="Directory">Where the client certificate is.</param>
internal sealed record SwarmContext(string Name, IReadOnlyList<string> Endpoints, string Directory)
{
    public bool IsSsh => Endpoints.Any(e => e.StartsWith("ssh://", StringComparison.Ordinal));

    /// <summary>Validates the context. The handler connects on first use.</summary>
    public SocketsHttpHandler CreateHandler()
    {
        try
        {
            if (!IsSsh)
            {
                return new LoginConnector(Endpoints, Directory).CreateHandler();
            }

            var arguments = Endpoints is [var url] ? SshUrl.ArgumentsOf(url) : throw new FormatException("an ssh:// endpoint must be the only one");
            return new SocketsHttpHandler { UseProxy = false, EnableMultipleHttp2Connections = true, ConnectCallback = (_, _) => new(new SshStream(arguments)) };
        }
        catch (Exception e) when (e is FormatException or IOException or UnauthorizedAccessException)
        {
            throw new CommandException($"context {Name}: {e.Message}");
        }
    }
}
