using Google.Protobuf;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Networks;

/// <content>Whether the node provides overlay networking, as it reports to its managers.</content>
public sealed partial class OverlayNetworking
{
    private const int MaxAddresses = 16;

    private static readonly TimeSpan KeyRetryInterval = TimeSpan.FromSeconds(10);

    private readonly Lock _openingLock = new();
    private Task _opening = Task.CompletedTask;
    private FileStream? _hostLock;
    private ByteString _key = ByteString.Empty;
    private string _hostProblem = "";
    private long? _keySoughtAt;

    /// <summary>What the host lacks for overlay networking; empty if nothing, or if it is not expected here.</summary>
    public string HostProblem => _hostProblem;

    /// <summary>Why the node has no overlay networking; empty if it has.</summary>
    internal string Refusal { get; private set; } = "it has not started yet";

    /// <summary>Starts overlay networking if the host allows it. Call it again later: a program may have been installed, or another agent stopped.</summary>
    /// <returns>What the node reports to its managers; null if it has no overlay networking, which the log explains.</returns>
    public async Task<NetworkOffer?> OfferAsync(CancellationToken cancellationToken)
    {
        lock (_openingLock)
        {
            _opening = Refusal.Length > 0 && _opening.IsCompleted ? Task.Run(OpenAsync, CancellationToken.None) : _opening;
            if (_opening.IsCompleted && IsKeyDue())
            {
                _opening = Task.Run(FindKeyAsync, CancellationToken.None);
            }
        }

        await _opening.WaitAsync(cancellationToken);
        return Refusal.Length > 0 ? null : new NetworkOffer
        {
            Address = _options.Address,
            Port = _options.Port > 0 ? _options.Port : DefaultPort,
            UsesClusterPort = _options.Port == 0,
            TakesGuests = true,
            EncryptionKey = _key,
            PathKey = _pathKey,
            JoinAddress = _options.JoinAddress,
            IsAddressDetected = _options.IsAddressDetected,
            LocalAddresses = { HostInterfaces.Read().Take(MaxAddresses).Select(address => address.ToString()) },
        };
    }

    /// <summary>The UDP ports of this node's data path, whether or not it has a router now.</summary>
    public IReadOnlyList<uint> ListDataPathPorts() => _state.Self is { } self ? Mesh.DataPathPorts(self.Port) : [];

    /// <summary>Whether a TCP port has been published since before this node was upgraded to protect sshd.</summary>
    public bool HasInherited(uint port) => _inheritedPorts.Contains(port);

    /// <summary>Takes the host's overlay networking, which only one agent can hold.</summary>
    internal bool TryHoldHost() => Environment.IsPrivilegedProcess && (_hostLock ??= HostNetwork.TryLock(HostNames.AgentLock)) is not null;

    // The tools, the kernel module or wireguard-go may have been installed.
    private bool IsKeyDue() =>
        _key.IsEmpty && _keySoughtAt is { } last && Time.GetElapsedTime(last) > KeyRetryInterval && Shell.Has("wg");

    private async Task OpenAsync()
    {
        var refusal = !Environment.IsPrivilegedProcess ? "swarmd does not run as root"
            : !TryHoldHost() ? "another agent on this host provides it"
            : _hostProblem = await HostNetwork.ProbeAsync(_shell, _life.Token);
        if (refusal.Length == 0)
        {
            NeighborLimits.Raise(NeighborLimits.Sysctls, _options.Logger);
            await FindKeyAsync();
            _running = RunAsync(_life.Token);
        }
        else if (refusal != Refusal)
        {
            LogRefusal(_options.Logger, refusal);
        }

        Refusal = refusal;
    }

    private async Task FindKeyAsync()
    {
        var logger = _keySoughtAt is null ? _options.Logger : NullLogger.Instance;
        _keySoughtAt = Time.GetTimestamp();
        _key = await EncryptionKey.FindAsync(Files.Key, _shell, logger);
    }

    [LoggerMessage(6302, LogLevel.Information, "overlay networking is unavailable on this node: {Reason}")]
    private static partial void LogRefusal(ILogger logger, string reason);
}
