using System.Buffers.Text;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;
using SwarmOrleans.Contracts;
using SwarmOrleans.Store;

namespace SwarmOrleans.Web.Access;

/// <summary>
/// Console sessions (WEB-1). A session token names an access token and is signed with a key that all managers share, so each verifies it locally and rejects
/// it after revocation.
/// </summary>
internal sealed class Sessions(ISwarmStore store, TimeProvider time)
{
    private static readonly TimeSpan Longest = TimeSpan.FromHours(12);

    // How long a page whose manager has died may take to turn to another.
    private static readonly TimeSpan Failover = TimeSpan.FromMinutes(15);

    /// <summary>How often an open page gets a new failover token.</summary>
    public static readonly TimeSpan Renewal = Failover / 3;

    /// <summary>Several swarms may be served on one machine, and cookies know no ports.</summary>
    private string CookieName => $"swarm-{store.Current.Cluster?.Id}";

    public ConsoleUser? Find(HttpContext context) => context.Request.Cookies[CookieName] is { } sessionToken ? Find(sessionToken, Use.Session) : null;

    /// <summary>The user of a session token; null if it is no longer valid.</summary>
    public ConsoleUser? Find(string sessionToken, Use use)
    {
        var access = store.Current.Cluster?.ConsoleAccess;
        if (access is null || sessionToken.Split('.') is not [var id, var until, var mac]
            || !long.TryParse(until, NumberStyles.None, CultureInfo.InvariantCulture, out var seconds) || seconds <= time.GetUtcNow().ToUnixTimeSeconds()
            || !CryptographicOperations.FixedTimeEquals(Encoding.ASCII.GetBytes(Sign(access, id, seconds, use)), Encoding.UTF8.GetBytes(mac)))
        {
            return null;
        }

        var token = access.Tokens.FirstOrDefault(t => t.Id == id);
        return token?.IsValid(time.GetUtcNow()) == true ? new ConsoleUser(token, DateTimeOffset.FromUnixTimeSeconds(seconds), sessionToken) : null;
    }

    /// <summary>Sets the session cookie.</summary>
    public void Begin(HttpContext context, string tokenId) => context.Response.Cookies.Append(CookieName, Issue(tokenId, Use.Session), Options(context));

    public void End(HttpContext context) => context.Response.Cookies.Delete(CookieName, Options(context));

    /// <summary>Issues an expiring token, signed for one purpose.</summary>
    public string Issue(string tokenId, Use use)
    {
        var until = (time.GetUtcNow() + (use == Use.Session ? Longest : Failover)).ToUnixTimeSeconds();
        return string.Create(CultureInfo.InvariantCulture, $"{tokenId}.{until}.{Sign(store.Current.Cluster!.ConsoleAccess, tokenId, until, use)}");
    }

    private static string Sign(ConsoleAccess access, string tokenId, long until, Use use) => Base64Url.EncodeToString(HMACSHA256.HashData(
        access.SessionKey.Span, Encoding.UTF8.GetBytes(string.Create(CultureInfo.InvariantCulture, $"{SignedName(use)}.{tokenId}.{until}"))));

    // Part of the signature, which managers of every release must agree on.
    private static string SignedName(Use use) => use == Use.Session ? "Session" : "Crossing";

    // Lax keeps the user logged in when following an external link; GET requests change nothing.
    private static CookieOptions Options(HttpContext context) =>
        new() { HttpOnly = true, SameSite = SameSiteMode.Lax, Secure = context.Request.IsHttps, Path = "/" };

    /// <summary>The purpose of a session token.</summary>
    internal enum Use
    {
        /// <summary>A browser's cookie.</summary>
        Session,

        /// <summary>In the memory of an open page, which shows it to another manager when its own is gone.</summary>
        Failover,
    }
}
