using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Security;

/// <summary>A node's private keys and their file format (MGR-8).</summary>
/// <param name="PrivateKey">The node's key, PKCS#8.</param>
/// <param name="LogKeys">The cluster's keys for log and snapshots by number; empty on a worker.</param>
/// <param name="CurrentLogKey">Number of the one that new data is written with; 0 on a worker.</param>
/// <param name="Unlock">What all of this is sealed with; null for nothing.</param>
/// <param name="Version">Version of the cluster's settings that <paramref name="Unlock"/> is from.</param>
internal sealed record NodeKeys(byte[] PrivateKey, IReadOnlyDictionary<int, byte[]> LogKeys, int CurrentLogKey, UnlockKey? Unlock, ulong Version)
{
    private const string PlainLabel = "PRIVATE KEY";
    private const string SealedLabel = "ENCRYPTED PRIVATE KEY";
    private const string VersionHeader = "kek-version";
    private const string KeyringHeader = "swarm-keyring";
    private const string CurrentKeyHeader = "swarm-keyring-current";

    /// <summary>True when the file needs an unlock key.</summary>
    public static bool AreSealed(PemFile file) => file.Label == SealedLabel;

    /// <summary>Reads a key file.</summary>
    /// <exception cref="NodeLockedException">It is sealed with another key than <paramref name="unlock"/>.</exception>
    /// <exception cref="InvalidDataException">It is damaged.</exception>
    public static NodeKeys Read(PemFile file, UnlockKey? unlock)
    {
        if (!AreSealed(file))
        {
            unlock = null;
        }
        else if (unlock is null)
        {
            throw new NodeLockedException();
        }

        try
        {
            // The keyring first: its seal is what tells another key with certainty.
            var keyring = file.Headers.TryGetValue(KeyringHeader, out var text) ? ParseKeyring(unlock is null ? text : OpenText(text, unlock)) : [];
            return new NodeKeys(
                unlock is null ? ToPkcs8(file) : KeySeal.OpenPrivateKey(file.Body, unlock),
                keyring,
                int.Parse(file.Headers.GetValueOrDefault(CurrentKeyHeader, "0"), CultureInfo.InvariantCulture),
                unlock,
                ulong.Parse(file.Headers.GetValueOrDefault(VersionHeader, "0"), CultureInfo.InvariantCulture));
        }
        catch (Exception e) when (e is FormatException or OverflowException or IndexOutOfRangeException or ArgumentException or CryptographicException)
        {
            throw new InvalidDataException($"the node's key file is damaged: {e.Message}", e);
        }
    }

    /// <summary>The key file.</summary>
    public PemFile Write()
    {
        var headers = new Dictionary<string, string> { [VersionHeader] = Version.ToString(CultureInfo.InvariantCulture) };
        if (LogKeys.Count > 0)
        {
            var keyring = string.Join(',', LogKeys.OrderBy(k => k.Key).Select(k => $"{k.Key}={Convert.ToBase64String(k.Value)}"));
            headers[KeyringHeader] = Unlock is null ? keyring : Convert.ToBase64String(KeySeal.Seal(Encoding.ASCII.GetBytes(keyring), Unlock));
            headers[CurrentKeyHeader] = CurrentLogKey.ToString(CultureInfo.InvariantCulture);
        }

        return Unlock is null
            ? new PemFile(PlainLabel, headers, PrivateKey)
            : new PemFile(SealedLabel, headers, KeySeal.SealPrivateKey(PrivateKey, Unlock));
    }

    /// <summary>A private key as PKCS#8, whichever of the usual forms it comes in.</summary>
    public static byte[] ToPkcs8(PemFile file)
    {
        if (file.Label == PlainLabel)
        {
            return file.Body;
        }

        using var key = ECDsa.Create();
        key.ImportFromPem(PemEncoding.Write(file.Label, file.Body));
        return key.ExportPkcs8PrivateKey();
    }

    private static string OpenText(string text, UnlockKey unlock) => Encoding.ASCII.GetString(KeySeal.Open(Convert.FromBase64String(text), unlock));

    private static Dictionary<int, byte[]> ParseKeyring(string text) => text.Split(',').Select(k => k.Split('=', 2)).ToDictionary(
        k => int.Parse(k[0], CultureInfo.InvariantCulture), k => Convert.FromBase64String(k[1]));
}
