using System.Net;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Agent.Networks;
using SwarmOrleans.Raft;
using SwarmOrleans.Security;

namespace SwarmOrleans.Daemon.Addressing;

/// <summary>
/// Keeps the detected address of a manager across restarts. Nothing binds that address, so the manager starts at once,
/// and is reachable as soon as an interface has it.
/// </summary>
internal sealed partial class AddressKeeper(
    StateDirectory state, Func<IReadOnlyList<HostAddress>> readAddresses, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan IdleInterval = TimeSpan.FromSeconds(10);

    private bool _wasAlone;

    /// <summary>The address to start with.</summary>
    public async Task<IPAddress> ChooseAsync(bool forcesNewCluster, CancellationToken cancellationToken)
    {
        var available = readAddresses();
        var group = await RaftLog.ReadGroupAsync(state.RaftDirectory, cancellationToken);
        _wasAlone = forcesNewCluster || group?.IsAlone == true;
        if (ReadMember(_wasAlone) is not { } member)
        {
            var joinedAt = IPAddress.TryParse(JoinRecord.Load(state.Path)?.Ip, out var ip) ? ip : null;
            return AddressChoice.First(available, joinedAt);
        }

        return ChoiceOf(member).Among(available, hasWaited: forcesNewCluster || StaysOffline(member, available));
    }

    /// <summary>The address for a manager that joins over a connection from that source.</summary>
    public IPAddress ChooseForJoin(IPAddress source)
    {
        var available = readAddresses();
        var address = AddressChoice.First(available, source);
        TryRemember(address, available);
        return address;
    }

    /// <summary>Runs until cancelled. Once the address has arrived, only its interface can replace it.</summary>
    /// <exception cref="AddressChangedException">The manager needs another.</exception>
    public async Task WatchAsync(IPAddress current, Func<int?> countManagers, CancellationToken cancellationToken)
    {
        var seen = TryReadAddresses() ?? [];
        var since = time.GetTimestamp();
        if (!IPAddress.IsLoopback(current) && !seen.Any(a => a.Address.Equals(current)))
        {
            LogWaiting(current);
        }

        var hasArrived = false;
        while (true)
        {
            await Task.Delay(hasArrived ? IdleInterval : PollInterval, time, cancellationToken);
            if (TryReadAddresses() is not { } available)
            {
                continue;
            }

            if (!available.SequenceEqual(seen))
            {
                seen = available;
                since = time.GetTimestamp();
            }

            _wasAlone = countManagers() is { } count ? count == 1 : _wasAlone;
            if (ReadMember(_wasAlone) is not { } member || !RaftLog.Exists(state.RaftDirectory))
            {
                continue;
            }

            if (member.Address.Equals(current) && TryRemember(current, available))
            {
                hasArrived = true;
                continue;
            }

            // The group may reach it on another interface, and need its vote.
            if (hasArrived && !member.IsAlone)
            {
                continue;
            }

            // A move that is under way has had its wait.
            var isMoving = !member.Address.Equals(current) && available.Any(a => a.Address.Equals(current));
            var hasWaited = isMoving
                || StaysOffline(member with { Address = current }, available)
                || time.GetElapsedTime(since) >= AddressChoice.Patience;
            var next = ChoiceOf(member).Among(available, hasWaited && !hasArrived);
            if (!next.Equals(current))
            {
                throw new AddressChangedException(next);
            }
        }
    }

    private static bool StaysOffline(Member member, IReadOnlyList<HostAddress> available) =>
        IPAddress.IsLoopback(member.Address) && available.Count == 0;

    private IReadOnlyList<HostAddress>? TryReadAddresses()
    {
        try
        {
            return readAddresses();
        }
        catch (IOException)
        {
            // An interface went away while it was read.
            return null;
        }
    }

    private AddressChoice ChoiceOf(Member member)
    {
        var stored = HintFile.Load(state.OwnAddressFile, AddressJson.Strict.Entry);
        var wasOffline = IPAddress.IsLoopback(member.Address) && member.IsAlone;
        if (IPAddress.TryParse(stored?.Address, out var last) && (wasOffline || last.Equals(member.Address)))
        {
            return new AddressChoice(last, stored.Interface, member.IsAlone);
        }

        return new AddressChoice(member.Address, "", member.IsAlone);
    }

    private bool TryRemember(IPAddress address, IReadOnlyList<HostAddress> available)
    {
        if (available.FirstOrDefault(a => a.Address.Equals(address)) is not { } found)
        {
            return false;
        }

        HintFile.TrySave(state.OwnAddressFile, new Entry(address.ToString(), found.Device), AddressJson.Strict.Entry);
        return true;
    }

    private Member? ReadMember(bool isAlone)
    {
        var text = RaftLog.ReadOwnAddress(state.RaftDirectory) ?? "";
        return IPEndPoint.TryParse(text, out var own) ? new Member(own.Address, isAlone) : null;
    }

    [LoggerMessage(7081, LogLevel.Warning,
        "waiting for an interface to get this manager's address {Address}; for another, pass --advertise-remote-api")]
    private partial void LogWaiting(IPAddress address);

    private sealed record Member(IPAddress Address, bool IsAlone);

    internal sealed record Entry(string Address, string Interface);
}
