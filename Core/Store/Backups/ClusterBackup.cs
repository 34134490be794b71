using System.Security.Cryptography;
using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Store.Applying;
using SwarmOrleans.Store.Encryption;
using SwarmOrleans.Store.Snapshots;
using SwarmOrleans.Store.Tables;

namespace SwarmOrleans.Store.Backups;

/// <summary>
/// A cluster's whole state in a file: magic, length, header and hash of the header, then a snapshot that is encrypted with a key made of a passphrase.
/// Its frames are numbered and authenticated, so that damage is noticed with its place.
/// </summary>
public static class ClusterBackup
{
    // As many as make a guess cost a tenth of a second and more.
    private const int Rounds = 600_000;

    /// <summary>Writes a backup.</summary>
    /// <param name="view">What it holds.</param>
    /// <param name="passphrase">What opens it.</param>
    /// <param name="isUnlockKey">True when that is the cluster's unlock key.</param>
    /// <param name="now">Goes into the header.</param>
    /// <param name="destination">The file.</param>
    /// <param name="cancellationToken">Gives up.</param>
    public static Task WriteAsync(
        StoreView view, string passphrase, bool isUnlockKey, DateTimeOffset now, Stream destination, CancellationToken cancellationToken) =>
        WriteAsync(view, new BackupHeader { Rounds = Rounds, IsUnlockKey = isUnlockKey }, passphrase, now, destination, cancellationToken);

    /// <summary>Writes a backup with a random passphrase, which is stored in the header, encrypted to <paramref name="key"/>.</summary>
    public static Task WriteAsync(StoreView view, BackupKey key, DateTimeOffset now, Stream destination, CancellationToken cancellationToken)
    {
        // 256 random bits need no key stretching.
        var passphrase = RandomNumberGenerator.GetHexString(64);
        var header = new BackupHeader { Rounds = 1, EncryptedPassphrase = key.Encrypt(passphrase), KeyFingerprint = key.Fingerprint };
        return WriteAsync(view, header, passphrase, now, destination, cancellationToken);
    }

    /// <summary>Reads and checks a whole backup.</summary>
    /// <returns>What it says of itself, and a replica with a new keyring that holds its state and has no log.</returns>
    /// <exception cref="InvalidDataException">It is damaged; the message says where.</exception>
    /// <exception cref="UnauthorizedAccessException">It is another passphrase.</exception>
    public static async Task<(BackupHeader Header, SwarmStore Store)> ReadAsync(Stream source, string passphrase, CancellationToken cancellationToken)
    {
        var (header, length) = await BackupHeaders.ReadAsync(source, cancellationToken);
        var key = KeyOf(header, passphrase);
        if (CheckOf(header, key) != header.Check)
        {
            throw new UnauthorizedAccessException(header.IsUnlockKey
                ? "this backup needs the unlock key that the cluster had when the backup was created"
                : header.KeyFingerprint.Length > 0 ? "this backup is encrypted to a public key: restore it with --private-key"
                : "wrong passphrase for this backup");
        }

        using var cipher = new FrameCipher(new Keyring([new(1, key)], 1));
        var reader = new SnapshotReader(source, cipher);
        StoreState state;
        try
        {
            state = await reader.ReadAsync(cancellationToken);
            if (await source.ReadAsync(new byte[1], cancellationToken) > 0)
            {
                throw new InvalidDataException("unexpected trailing data");
            }
        }
        catch (InvalidDataException e)
        {
            throw new InvalidDataException($"the backup is damaged at offset {length + reader.Offset}: {e.Message}", e);
        }

        // The log of the new cluster is encrypted with a key of its own, under the number that the state names.
        var id = Math.Max(1, new StoreView(state.Version, state.Tables).Cluster?.DataKeys?.Current ?? 1);
        var keyring = new Keyring([new(id, RandomNumberGenerator.GetBytes(Keyring.KeyLength))], id);
        var store = new SwarmStore(new SwarmStoreOptions { ManagerId = "", BootId = "", Keyring = keyring });
        store.Install(new PreparedSnapshot(state, TableSet.Empty, []));
        return (header, store);
    }

    private static async Task WriteAsync(
        StoreView view, BackupHeader header, string passphrase, DateTimeOffset now, Stream destination, CancellationToken cancellationToken)
    {
        header.ClusterId = view.Cluster?.Id ?? "";
        header.Version = view.Version;
        header.CreatedAt = Timestamp.FromDateTimeOffset(now);
        header.Salt = ByteString.CopyFrom(RandomNumberGenerator.GetBytes(16));
        var key = KeyOf(header, passphrase);
        header.Check = CheckOf(header, key);
        await destination.WriteAsync(BackupHeaders.Encode(header), cancellationToken);
        using var cipher = new FrameCipher(new Keyring([new(1, key)], 1));
        var state = new StoreState(view.Version, 1, view.Tables, PersistentMap<OriginState>.Empty);
        await new SnapshotWriter(state, cipher).WriteAsync(destination, cancellationToken);
    }

    private static byte[] KeyOf(BackupHeader header, string passphrase) =>
        Rfc2898DeriveBytes.Pbkdf2(passphrase, header.Salt.Span, header.Rounds, HashAlgorithmName.SHA256, Keyring.KeyLength);

    private static ByteString CheckOf(BackupHeader header, byte[] key) => ByteString.CopyFrom(HMACSHA256.HashData(key, header.Salt.Span));
}
