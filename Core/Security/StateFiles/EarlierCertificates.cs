using System.Security.Cryptography.X509Certificates;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Security;

/// <summary>
/// Earlier certificates for the node's present key. One that was renewed while the clock was ahead is not yet valid
/// once the clock is corrected; the node then uses one of these.
/// </summary>
internal sealed class EarlierCertificates(string directory)
{
    private const int MaxCount = 4;

    /// <summary>Keeps the replaced certificate if its successor has the same key; otherwise deletes all.</summary>
    public void Replace(byte[] replacedPem, byte[] successorPem)
    {
        if (replacedPem.AsSpan().SequenceEqual(successorPem))
        {
            return;
        }

        if (!AreInterchangeable(replacedPem, successorPem))
        {
            Array.ForEach(Files(), File.Delete);
            return;
        }

        Directory.CreateDirectory(directory);
        var begin = new DateTimeOffset(RootBundle.Read(replacedPem)[0].NotBefore).ToUnixTimeSeconds();
        var file = Path.Combine(directory, $"{begin:D12}.crt");
        DurableFile.Replace(file, replacedPem, UnixFileMode.UserRead | UnixFileMode.UserWrite);

        // The oldest stays: it may be the only one from before the clock went wrong.
        foreach (var surplus in Files().Skip(1).SkipLast(MaxCount - 1))
        {
            File.Delete(surplus);
        }
    }

    /// <summary>The present certificate if it has begun; otherwise the last earlier one that has, if any.</summary>
    public byte[] Choose(byte[] presentPem, DateTimeOffset now)
    {
        if (HasBegun(presentPem, now))
        {
            return presentPem;
        }

        var candidates = Files().Select(File.ReadAllBytes);
        return candidates.LastOrDefault(pem => AreInterchangeable(pem, presentPem) && HasBegun(pem, now)) ?? presentPem;
    }

    private static bool HasBegun(byte[] pem, DateTimeOffset now) => LeafOf(pem) is { } leaf && leaf.NotBefore <= now;

    private static bool AreInterchangeable(byte[] firstPem, byte[] secondPem)
    {
        if (LeafOf(firstPem) is not { } first || LeafOf(secondPem) is not { } second)
        {
            return false;
        }

        return first.Subject == second.Subject && first.GetPublicKeyString() == second.GetPublicKeyString();
    }

    private static X509Certificate2? LeafOf(byte[] pem)
    {
        try
        {
            return RootBundle.Read(pem).FirstOrDefault();
        }
        catch (InvalidDataException)
        {
            return null;
        }
    }

    // The oldest first.
    private string[] Files() =>
        Directory.Exists(directory) ? [.. Directory.GetFiles(directory, "*.crt").Order(StringComparer.Ordinal)] : [];
}
