using System.Security.Cryptography.X509Certificates;

namespace SwarmOrleans.Security;

/// <summary>The time in which a certificate, its intermediates and a root are all valid.</summary>
/// <param name="Begin">Its first moment.</param>
/// <param name="End">The first moment after it.</param>
public readonly record struct IdentityValidity(DateTimeOffset Begin, DateTimeOffset End)
{
    /// <summary>Whether they are valid at that time.</summary>
    public bool Contains(DateTimeOffset time) => Begin <= time && time < End;

    /// <exception cref="InvalidDataException">There is no certificate, or no root.</exception>
    internal static IdentityValidity Of(X509Certificate2Collection chain, X509Certificate2Collection roots)
    {
        if (chain.Count == 0 || roots.Count == 0)
        {
            throw new InvalidDataException("no certificate found");
        }

        var begin = chain.Select(c => c.NotBefore).Append(roots.Min(root => root.NotBefore)).Max();
        var end = chain.Select(c => c.NotAfter).Append(roots.Max(root => root.NotAfter)).Min();
        return new IdentityValidity(begin.ToUniversalTime(), end.ToUniversalTime());
    }

    /// <summary>The time within the period that is nearest to <paramref name="time"/>.</summary>
    internal DateTimeOffset Nearest(DateTimeOffset time)
    {
        if (time < Begin)
        {
            return Begin.AddSeconds(1);
        }

        return time < End ? time : End.AddSeconds(-1);
    }
}
