using System.Security.Cryptography.X509Certificates;
using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using SwarmOrleans.Contracts;
using SwarmOrleans.Security;
using SwarmOrleans.Silo.Group;
using SwarmOrleans.Silo.Keys;
using SwarmOrleans.Silo.Loops;
using SwarmOrleans.Testing;
using SwarmOrleans.Tests.Silo.Raft;
using RaftMember = SwarmOrleans.Tests.Silo.Raft.RaftMember;

namespace SwarmOrleans.Tests.Silo.Keys;

/// <summary>A member of a Raft group with what keeps its keys.</summary>
internal sealed class KeyedManager : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly PeerChannels _peers;
    private readonly Task _running;

    private KeyedManager(RaftMember member, StateDirectory state, Func<string, bool> isReachable)
    {
        (Member, State) = (member, state);
        _peers = new PeerChannels(member.Security);
        var time = TimeProvider.System;
        Keys = new ManagerKeys(state, member.Store, new KeySource(_peers, () => Others(member), time), time);
        member.ObtainKey = Keys.ObtainAsync;
        var reconciler = new KeyReconciler(member.Store, Keys, member.Log.CompactAsync, time, NullLogger<KeyReconciler>.Instance);
        var loops = new LeaderLoops(member.Store, [new DataKeyLoop(member.Store, Keys, isReachable, time)], time, NullLogger<LeaderLoops>.Instance);
        _running = Task.WhenAll(reconciler.RunAsync(_stop.Token), loops.RunAsync(_stop.Token));
    }

    public RaftMember Member { get; }

    public StateDirectory State { get; }

    public ManagerKeys Keys { get; }

    /// <summary>Starts it with an identity and keyring in a state directory beside the log, and stores its row.</summary>
    public static async Task<KeyedManager> StartAsync(RaftMember member, Func<string, bool>? isReachable = null)
    {
        var state = StateDirectory.Open(member.Directory + ".state");
        if (!state.HasIdentity)
        {
            SaveIdentity(state, member.Security.Current);
            state.SaveKeyring(member.Store.Keyring.Keys, member.Store.Keyring.CurrentId);
            var row = new Manager { Id = member.Store.ManagerId, Addr = member.Address.ToString() };
            (await member.Store.CommitAsync(new Store.StoreTransaction().Create(row), TestContext.Current.CancellationToken)).MustBeCommitted();
        }

        return new KeyedManager(member, state, isReachable ?? (_ => true));
    }

    /// <summary>Gives a state directory an identity.</summary>
    public static void SaveIdentity(StateDirectory state, NodeIdentity identity)
    {
        using var key = identity.Certificate.GetECDsaPrivateKey()!;
        state.SaveIdentity(Encoding.ASCII.GetBytes(identity.Certificate.ExportCertificatePem()), key.ExportPkcs8PrivateKeyPem(), identity.RootPem);
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAny(_running);
        _peers.Dispose();
        State.Dispose();
        _stop.Dispose();
    }

    private static IEnumerable<string> Others(RaftMember member) =>
        member.Store.Current.All<Manager>().Select(m => m.Addr).Where(a => a != member.Address.ToString());
}
