using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Grpc.Core;
using SwarmOrleans.Contracts;
using SwarmOrleans.Security;

namespace SwarmOrleans.Daemon.Migrating;

/// <summary>
/// Answers at the engine's join address. Until an engine restarts, its manager asks the address of <c>docker swarm join</c> for its Raft id at every start, and
/// exits without a response. No Docker manager is left there, so nftables redirects this machine's connections to a server on loopback.
/// </summary>
/// <param name="joinAddress">From <c>docker swarm join</c>; empty on the engine that created the swarm, which needs no redirect.</param>
internal sealed class JoinRedirect(string joinAddress)
{
    private const string Table = "inet swarm_handback";

    // Adding first makes the deletion idempotent.
    private const string Removal = $"add table {Table}\ndelete table {Table}\n";

    public static JoinRedirect Of(string swarmDirectory) => new(SwarmFiles.Read(swarmDirectory).Setting("RemoteAddr"));

    /// <summary>The nftables script. It replaces the table of an interrupted handback.</summary>
    public static string Rules(IEnumerable<IPEndPoint> targets, int port) => string.Concat(
        [
            Removal,
            $"add table {Table}\nadd chain {Table} output {{ type nat hook output priority -110; }}\n",
            .. targets.Select(t => $"add rule {Table} output {(IsIPv4(t) ? "ip" : "ip6")} daddr {new IPAddress(t.Address.GetAddressBytes())} tcp dport {t.Port} redirect to :{port}\n"),
        ]);

    /// <summary>Why the redirect cannot be set up; null if it can. Changes nothing.</summary>
    public async Task<string?> FindProblemAsync(CancellationToken cancellationToken)
    {
        try
        {
            await (joinAddress.Length == 0 ? Task.CompletedTask : NftAsync("--check", Rules(await ResolveAsync(cancellationToken), port: 1)));
            return null;
        }
        catch (MigrationException e)
        {
            return e.Message;
        }
    }

    /// <summary>Redirects while <paramref name="work"/> runs.</summary>
    public async Task DuringAsync(RaftMember member, SecurityConfig security, Func<Task> work, CancellationToken cancellationToken)
    {
        if (joinAddress.Length == 0)
        {
            await work();
            return;
        }

        var targets = await ResolveAsync(cancellationToken);
        var listen = Ports.FreeOn(targets.Exists(IsIPv4) ? IPAddress.Loopback : IPAddress.IPv6Loopback);
        await using var server = await TemporaryServer.StartAsync(
            listen, security, member, peer => peer.NodeId == member.NodeId, app => app.MapGrpcService<MembershipService>(), cancellationToken);
        await NftAsync("", Rules(targets, listen.Port));
        try
        {
            await work();
        }
        finally
        {
            await RemoveAsync();
        }
    }

    public Task RemoveAsync() => joinAddress.Length == 0 ? Task.CompletedTask : NftAsync("", Removal);

    private static bool IsIPv4(IPEndPoint address) => address.AddressFamily == AddressFamily.InterNetwork;

    private async Task<List<IPEndPoint>> ResolveAsync(CancellationToken cancellationToken)
    {
        var colon = joinAddress.LastIndexOf(':');
        if (colon < 1 || !ushort.TryParse(joinAddress.AsSpan(colon + 1), CultureInfo.InvariantCulture, out var port))
        {
            throw new MigrationException($"the engine's join address \"{joinAddress}\" is not HOST:PORT");
        }

        var name = joinAddress[..colon].Trim('[', ']');
        try
        {
            return [.. (await Dns.GetHostAddressesAsync(name, cancellationToken)).Select(address => new IPEndPoint(address, port))];
        }
        catch (Exception e) when (e is SocketException or ArgumentException)
        {
            throw new MigrationException($"the engine joined the swarm through {name}, which does not resolve; add it to /etc/hosts with a manager's address", e);
        }
    }

    private async Task NftAsync(string flag, string script)
    {
        var line = $"printf %s \"$0\" | PATH=$PATH:/usr/sbin:/sbin nft {flag} -f -";
        var nft = await Process.RunAndCaptureTextAsync("/bin/sh", ["-c", line, script]);
        var error = nft.StandardError;
        if (nft.ExitStatus.ExitCode != 0)
        {
            throw new MigrationException($"redirecting the engine's join address {joinAddress} needs root and nftables: {error.Split('\n')[0]}");
        }
    }

    private sealed class MembershipService(RaftMember member) : RaftMembership.RaftMembershipBase
    {
        public override Task<JoinResponse> Join(JoinRequest request, ServerCallContext context) => Task.FromResult(new JoinResponse { RaftId = member.RaftId, Members = { member } });
    }
}
