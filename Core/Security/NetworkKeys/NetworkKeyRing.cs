using System.Security.Cryptography;
using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Security;

/// <summary>
/// The gossip and IPsec keys of stock Docker engines (AGT-6). An engine requires three per subsystem. It encrypts with the second oldest and decrypts with
/// all, so a rotation loses no packets.
/// </summary>
public static class NetworkKeyRing
{
    /// <summary>Age at which the keys are rotated.</summary>
    public static readonly TimeSpan Period = TimeSpan.FromHours(12);

    private const int KeysPerSubsystem = 3;
    private const int KeyLength = 16;

    private static readonly string[] Subsystems = ["networking:gossip", "networking:ipsec"];

    /// <summary>The cluster with the keys that it should have now; null when it has them.</summary>
    public static Cluster? Renew(Cluster cluster, DateTimeOffset now)
    {
        var isWhole = IsWhole(cluster.NetworkBootstrapKeys);
        if (isWhole && !IsDue(cluster.NetworkKeysRenewedAt, now))
        {
            return null;
        }

        var next = cluster.Clone();
        next.NetworkKeysRenewedAt = Timestamp.FromDateTimeOffset(now);
        next.NetworkBootstrapKeys.Clear();

        // Engines identify a key by its Lamport time. Including the clock keeps it unique after a restore from an old backup.
        var clock = Math.Max(cluster.EncryptionKeyLamportClock, (ulong)now.ToUnixTimeSeconds());
        foreach (var subsystem in Subsystems)
        {
            var kept = isWhole ? cluster.NetworkBootstrapKeys.Where(k => k.Subsystem == subsystem).OrderBy(k => k.LamportTime).Skip(1).ToList() : [];
            next.NetworkBootstrapKeys.AddRange(kept);
            for (var i = kept.Count; i < KeysPerSubsystem; i++)
            {
                next.NetworkBootstrapKeys.Add(new EncryptionKey
                {
                    Subsystem = subsystem,
                    Algorithm = EncryptionKey.Types.Algorithm.Aes128Gcm,
                    Key = ByteString.CopyFrom(RandomNumberGenerator.GetBytes(KeyLength)),
                    LamportTime = ++clock,
                });
            }
        }

        next.EncryptionKeyLamportClock = clock;
        return next;
    }

    // A time that lies ahead was taken from a wrong clock: it must not keep the keys for years.
    private static bool IsDue(Timestamp? renewed, DateTimeOffset now) => renewed is null || (now - renewed.ToDateTimeOffset()).Duration() >= Period;

    private static bool IsWhole(Google.Protobuf.Collections.RepeatedField<EncryptionKey> keys) =>
        keys.Count == Subsystems.Length * KeysPerSubsystem
        && Subsystems.All(s => keys.Count(k => k.Subsystem == s) == KeysPerSubsystem)
        && keys.DistinctBy(k => k.LamportTime).Count() == keys.Count;
}
