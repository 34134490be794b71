namespace SwarmOrleans.Contracts;

/// <summary>Questions about access tokens that several parts ask.</summary>
public static class AccessTokenExtensions
{
    /// <summary>It has not expired.</summary>
    public static bool IsValid(this AccessToken token, DateTimeOffset now)
    {
        ArgumentNullException.ThrowIfNull(token);
        return token.ExpiresAt is null || token.ExpiresAt.ToDateTimeOffset() > now;
    }
}
