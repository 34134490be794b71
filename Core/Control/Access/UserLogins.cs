using System.Text.RegularExpressions;
using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Security;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Access;

/// <summary>Issues, lists and revokes client certificates for the Docker API.</summary>
public sealed partial class UserLogins(ISwarmStore store, TimeProvider time)
{
    // Their users have to install the next one.
    internal static readonly TimeSpan ClientCaWarning = TimeSpan.FromDays(90);

    /// <summary>How many may be valid at once.</summary>
    public const int Limit = 1000;

    /// <summary>Longest validity.</summary>
    public static readonly TimeSpan LongestValidity = TimeSpan.FromDays(3650);

    private const int MaxServerNames = 100;
    private const int MaxExpired = 100;

    private static readonly TimeSpan ExpiredRetention = TimeSpan.FromDays(30);

    /// <summary>Makes a login.</summary>
    /// <param name="name">Whose it is.</param>
    /// <param name="isReadOnly">True for the read-only role.</param>
    /// <param name="stacks">The stacks of a deployer; empty for the other roles.</param>
    /// <param name="validity">How long it lasts.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="UseCaseException">A field breaks a rule, or there are too many.</exception>
    public async Task<(Login Login, IssuedCertificate Certificate)> CreateAsync(
        string name, bool isReadOnly, IReadOnlyList<string> stacks, TimeSpan validity, CancellationToken cancellationToken)
    {
        if (!Name().IsMatch(name))
        {
            throw UseCaseException.Invalid("name: must have 1 to 64 letters, digits or any of . _ @ -");
        }

        if (validity <= TimeSpan.Zero || validity > LongestValidity)
        {
            throw UseCaseException.Invalid($"valid_seconds: must be more than 0 and at most {LongestValidity.TotalSeconds}");
        }

        if (stacks is not [])
        {
            GrantCatalog.ValidateStacks(
                isReadOnly ? throw UseCaseException.Invalid("stacks: a deployer cannot be read-only") : stacks);
        }

        (Login, IssuedCertificate)? made = null;
        await ChangeAsync(
            (logins, authority) =>
            {
                if (logins.Logins.Count(l => l.ExpiresAt.ToDateTimeOffset() > time.GetUtcNow()) >= Limit)
                {
                    throw UseCaseException.Precondition($"cannot create client certificate: the limit of {Limit} unexpired certificates is reached");
                }

                var now = time.GetUtcNow();
                var issued = authority.IssueClient(name, validity, now);
                var login = new Login
                {
                    Serial = issued.Serial,
                    Name = name,
                    IsReadOnly = isReadOnly,
                    Stacks = { stacks.Distinct() },
                    IssuedAt = Timestamp.FromDateTimeOffset(now),
                    ExpiresAt = Timestamp.FromDateTimeOffset(now + validity),
                };
                logins.Logins.Add(login);
                made = (login, issued);
            },
            cancellationToken);
        return made!.Value;
    }

    /// <summary>All that have not expired.</summary>
    public async Task<IReadOnlyList<Login>> ListAsync(CancellationToken cancellationToken)
    {
        var now = time.GetUtcNow();
        return [.. (await store.ViewAsync(cancellationToken)).Cluster?.Logins?.Logins.Where(l => l.ExpiresAt.ToDateTimeOffset() > now) ?? []];
    }

    /// <summary>All that have not expired, and those that have expired recently.</summary>
    public async Task<IReadOnlyList<Login>> ListWithExpiredAsync(CancellationToken cancellationToken)
    {
        var logins = (await store.ViewAsync(cancellationToken)).Cluster?.Logins?.Logins ?? [];
        return [.. logins.Except(Outdated(logins, time.GetUtcNow()))];
    }

    /// <summary>Ends a login before its time.</summary>
    /// <param name="login">Its serial number, or a name: then all that are in that name.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="UseCaseException">There is none.</exception>
    public async Task<IReadOnlyList<Login>> RevokeAsync(string login, CancellationToken cancellationToken)
    {
        IReadOnlyList<Login> revoked = [];
        await ChangeAsync(
            (logins, _) =>
            {
                revoked = [.. logins.Logins.Where(l => l.RevokedAt is null && (l.Serial == login || l.Name == login))];
                if (revoked.Count == 0)
                {
                    throw UseCaseException.NotFound("login", login);
                }

                foreach (var ended in revoked)
                {
                    ended.RevokedAt = Timestamp.FromDateTimeOffset(time.GetUtcNow());
                }
            },
            cancellationToken);
        return revoked;
    }

    /// <summary>A certificate for a server of the Docker API.</summary>
    /// <exception cref="UseCaseException">It has no names, or too many.</exception>
    public async Task<IssuedCertificate> IssueServerAsync(IReadOnlyList<string> names, CancellationToken cancellationToken)
    {
        if (names.Count is 0 or > MaxServerNames || names.Any(n => Uri.CheckHostName(n) == UriHostNameType.Unknown))
        {
            throw UseCaseException.Invalid($"names: must be 1 to {MaxServerNames} host names or addresses");
        }

        // The CA is created on first use.
        if ((await store.ViewAsync(cancellationToken)).Cluster?.Logins is null)
        {
            await ChangeAsync((_, _) => { }, cancellationToken);
        }

        using var authority = AuthorityOf(store.Current.Cluster!.Logins);
        return authority.IssueServer(names, time.GetUtcNow());
    }

    private async Task ChangeAsync(Action<LoginAuthority, LoginCa> change, CancellationToken cancellationToken) => await store.DecideAsync(
        await store.ViewAsync(cancellationToken),
        view =>
        {
            var cluster = (view.Cluster ?? throw UseCaseException.Precondition("the cluster is not initialized yet")).Clone();
            if (IsSpent(cluster.Logins, time.GetUtcNow()))
            {
                cluster.Logins = null;
            }

            using var authority = cluster.Logins is null ? LoginCa.Create(time.GetUtcNow()) : AuthorityOf(cluster.Logins);
            cluster.Logins ??= new LoginAuthority { CaCert = ByteString.CopyFrom(authority.CertificatePem), CaKey = ByteString.CopyFrom(authority.KeyPem) };
            foreach (var expired in Outdated(cluster.Logins.Logins, time.GetUtcNow()))
            {
                cluster.Logins.Logins.Remove(expired);
            }

            change(cluster.Logins, authority);
            return new StoreTransaction().Update(cluster);
        },
        cancellationToken);

    // A CA near its end is replaced once no login depends on it.
    private static bool IsSpent(LoginAuthority? stored, DateTimeOffset now) =>
        ValidityPeriod.Of(stored?.CaCert)?.End - now < ClientCaWarning
        && stored!.Logins.All(login => login.RevokedAt is not null || login.ExpiresAt.ToDateTimeOffset() <= now);

    // The longest-lived stay, so that a login for each CI run does not crowd out the one that somebody misses.
    private static List<Login> Outdated(IEnumerable<Login> logins, DateTimeOffset now)
    {
        var expired = logins.Where(login => login.ExpiresAt.ToDateTimeOffset() <= now).ToList();
        var kept = expired.Where(login => now - login.ExpiresAt.ToDateTimeOffset() < ExpiredRetention)
            .OrderByDescending(login => login.ExpiresAt.Seconds - login.IssuedAt?.Seconds)
            .ThenByDescending(login => login.ExpiresAt)
            .Take(MaxExpired);
        return [.. expired.Except(kept)];
    }

    private static LoginCa AuthorityOf(LoginAuthority stored) => LoginCa.FromPem(stored.CaCert.Span, stored.CaKey.Span);

    [GeneratedRegex(@"^[a-zA-Z0-9._@-]{1,64}\z")]
    private static partial Regex Name();
}
