using System.Security.Cryptography;
using System.Text;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Restic;

/// <summary>Repositories that are read and written by the restic on the PATH, 0.14 or later.</summary>
public sealed class ResticRepositories(TimeProvider time) : IRepositories
{
    // A worker that has one volume's password must not be able to guess the operator's quickly.
    private const int Rounds = 600_000;
    private const int KeyBytes = 32;

    private static readonly TimeSpan CleanUpInterval = TimeSpan.FromHours(1);

    internal string CacheRoot { get; init; } = CacheDirectory.Root;

    /// <summary>Why this machine's restic cannot be used; empty if it can.</summary>
    public static async Task<string> FindProblemAsync(CancellationToken cancellationToken)
    {
        try
        {
            await ResticProgram.FindAsync(cancellationToken);
            return "";
        }
        catch (ResticException e)
        {
            return e.Message;
        }
    }

    /// <summary>Deletes this machine's unused caches every hour, until it is cancelled.</summary>
    public async Task CleanUpAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await Task.Delay(CleanUpInterval, time, cancellationToken);
            LastingCache.CleanUp(CacheRoot, time.GetUtcNow());
            RunNote.CleanUp(CacheRoot, time.GetUtcNow());
        }
    }

    /// <inheritdoc/>
    public IRepository Open(TargetAccess access, string name, string password)
    {
        return new ResticRepository(new ResticLauncher(access, name, password, time) { CacheRoot = CacheRoot }, time);
    }

    /// <inheritdoc/>
    public async Task<string> DerivePasswordAsync(string password, string name, CancellationToken cancellationToken)
    {
        var salt = Encoding.UTF8.GetBytes($"swarmorleans/{name}");
        var key = await Task.Run(
            () => Rfc2898DeriveBytes.Pbkdf2(password, salt, Rounds, HashAlgorithmName.SHA256, KeyBytes),
            cancellationToken);
        return Convert.ToHexStringLower(key);
    }
}
