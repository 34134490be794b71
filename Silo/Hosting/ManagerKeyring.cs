using Grpc.Core;
using SwarmOrleans.Contracts;
using SwarmOrleans.Silo.Group;
using SwarmOrleans.Silo.Keys;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Hosting;

/// <summary>Where a manager gets the keys of the log from: its key file, another manager, or, the first one, nowhere.</summary>
internal static class ManagerKeyring
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    public static async Task<Keyring> ObtainAsync(ManagerOptions options, PeerChannels peers, CancellationToken cancellationToken)
    {
        if (options.State.LoadKeyring() is { } stored)
        {
            return new Keyring(stored.Keys, stored.Current);
        }

        var keyring = options.NewCluster is not null ? Keyring.Generate() : await FetchAsync(options, peers, cancellationToken);
        options.State.SaveKeyring(keyring.Keys, keyring.CurrentId);
        return keyring;
    }

    private static async Task<Keyring> FetchAsync(ManagerOptions options, PeerChannels peers, CancellationToken cancellationToken)
    {
        if (options.Managers.Count == 0)
        {
            throw new InvalidDataException("the state directory has no Raft encryption keys, and no other manager is known");
        }

        while (true)
        {
            // Sealed before the cluster's keys are there.
            if (await TrySealAsync(options, peers, cancellationToken)
                && await new KeySource(peers, () => options.Managers, options.TimeProvider).FindAsync(0, cancellationToken) is { } keyring)
            {
                return keyring;
            }

            await Task.Delay(Pause, options.TimeProvider, cancellationToken);
        }
    }

    private static async Task<bool> TrySealAsync(ManagerOptions options, PeerChannels peers, CancellationToken cancellationToken)
    {
        foreach (var address in options.Managers)
        {
            try
            {
                var answer = await new CA.CAClient(peers.To(address)).GetUnlockKeyAsync(new GetUnlockKeyRequest(), cancellationToken: cancellationToken);
                options.State.Seal(answer.UnlockKey.IsEmpty ? null : new UnlockKey(answer.UnlockKey.Span), answer.Version.Index);
                return true;
            }
            catch (RpcException)
            {
                // A call that was given up fails like any other. Else the next one may answer.
                cancellationToken.ThrowIfCancellationRequested();
            }
        }

        return false;
    }
}
