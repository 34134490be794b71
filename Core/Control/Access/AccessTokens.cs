using System.Globalization;
using System.Security.Cryptography;
using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Access;

/// <summary>Use cases of the tokens that open the web console (WEB-1). The swarm keeps their hashes; all managers accept them.</summary>
public sealed class AccessTokens(ISwarmStore store, IIdSource ids, TimeProvider time)
{
    /// <summary>Maximum number of tokens.</summary>
    public const int MaxTokens = 200;

    private const int KeyLength = 32;

    /// <summary>How long a token that logs in once can be used, unless it says so itself.</summary>
    private static readonly TimeSpan OnceValid = TimeSpan.FromHours(1);

    /// <summary>Session lifetime of a single-use token.</summary>
    private static readonly TimeSpan OnceOpen = TimeSpan.FromHours(12);

    private static readonly TimeSpan LongestValid = TimeSpan.FromDays(3650);

    /// <summary>Makes a token.</summary>
    /// <returns>The token and its secret, which cannot be retrieved later.</returns>
    /// <exception cref="UseCaseException">A field breaks a rule, or the name is taken.</exception>
    public async Task<(AccessToken Token, string Text)> CreateAsync(CreateAccessTokenRequest request, CancellationToken cancellationToken)
    {
        if (!Names.IsFileName(request.Name))
        {
            throw UseCaseException.Invalid("name: must have 1 to 64 letters, digits, '-', '_' and '.', and begin and end with a letter or digit");
        }

        if (request.Role == AccessRole.Deployer)
        {
            GrantCatalog.ValidateStacks(request.Stacks);
        }
        else if (request.Stacks.Count > 0 || request.Role is not (AccessRole.ReadOnly or AccessRole.Operator))
        {
            throw UseCaseException.Invalid("role: must be read-only or operator, or deployer with stacks");
        }

        if (request is { AllowsExec: true, Role: AccessRole.ReadOnly })
        {
            throw UseCaseException.Invalid("allows_exec: a read-only token cannot open terminals; choose another role");
        }

        var now = time.GetUtcNow();
        var text = AccessText.Create();
        var token = new AccessToken
        {
            Id = ids.NewId(),
            Name = request.Name,
            Role = request.Role,
            Stacks = { request.Stacks.Distinct() },
            CreatedAt = Timestamp.FromDateTimeOffset(now),
            ExpiresAt = ValidFor(request) is { } valid ? Timestamp.FromDateTimeOffset(now + valid) : null,
            Once = request.Once,
            AllowsExec = request.AllowsExec,
            Hash = ByteString.CopyFrom(AccessText.Hash(text)),
        };
        await ChangeAsync(access => Add(access, token), cancellationToken);
        return (Shown(token), text);
    }

    /// <summary>The tokens that can still be used, or were and have something open, by name; without their hashes.</summary>
    public async Task<IReadOnlyList<AccessToken>> ListAsync(CancellationToken cancellationToken) => ValidIn((await store.ViewAsync(cancellationToken)).Cluster, time.GetUtcNow());

    /// <summary>The valid tokens of a cluster, by name and without their hashes.</summary>
    public static IReadOnlyList<AccessToken> ValidIn(Cluster? cluster, DateTimeOffset now) =>
        [.. (cluster?.ConsoleAccess?.Tokens ?? []).Where(t => t.IsValid(now)).OrderBy(t => t.Name, StringComparer.Ordinal).Select(Shown)];

    /// <summary>Ends a token, and what is open under it.</summary>
    /// <exception cref="UseCaseException">There is none with that id or name.</exception>
    public Task RevokeAsync(string idOrName, CancellationToken cancellationToken) => ChangeAsync(
        access => access.Tokens.Remove(
            access.Tokens.FirstOrDefault(t => t.Id == idOrName) ?? access.Tokens.FirstOrDefault(t => IsNamed(t, idOrName))
            ?? throw UseCaseException.NotFound("access token", idOrName)),
        cancellationToken);

    /// <summary>The token that a text belongs to.</summary>
    /// <exception cref="UseCaseException">It belongs to none, or to one that has expired or was used up.</exception>
    public async Task<AccessToken> LogInAsync(string text, CancellationToken cancellationToken)
    {
        var hash = AccessText.Hash(text);
        var found = Find((await store.ViewAsync(cancellationToken)).Cluster?.ConsoleAccess, hash);
        if (found.Once)
        {
            // Removing the hash makes a second login fail on every manager.
            await ChangeAsync(access => found = UseUp(Find(access, hash)), cancellationToken);
        }

        return Shown(found);
    }

    private static TimeSpan? ValidFor(CreateAccessTokenRequest request)
    {
        if (request.ExpiresIn is null)
        {
            return request.Once ? OnceValid : null;
        }

        var valid = request.ExpiresIn.ToTimeSpan();
        return valid > TimeSpan.Zero && valid <= LongestValid ? valid : throw UseCaseException.Invalid("expires_in: must be longer than 0 and at most ten years");
    }

    private static AccessToken Shown(AccessToken token)
    {
        var shown = token.Clone();
        shown.Hash = ByteString.Empty;
        return shown;
    }

    private static bool IsNamed(AccessToken token, string name) => string.Equals(token.Name, name, StringComparison.OrdinalIgnoreCase);

    private void Add(ConsoleAccess access, AccessToken token)
    {
        foreach (var expired in access.Tokens.Where(t => !t.IsValid(time.GetUtcNow())).ToList())
        {
            access.Tokens.Remove(expired);
        }

        if (access.Tokens.Any(t => IsNamed(t, token.Name)))
        {
            throw new UseCaseException(UseCaseError.AlreadyExists, $"name: access token {token.Name} already exists");
        }

        if (access.Tokens.Count >= MaxTokens)
        {
            throw UseCaseException.Precondition(string.Create(CultureInfo.InvariantCulture, $"cannot create access token: the limit of {MaxTokens} is reached; revoke one first"));
        }

        if (access.SessionKey.IsEmpty)
        {
            access.SessionKey = ByteString.CopyFrom(RandomNumberGenerator.GetBytes(KeyLength));
        }

        access.Tokens.Add(token);
    }

    private AccessToken Find(ConsoleAccess? access, byte[] hash) =>
        access?.Tokens.FirstOrDefault(t => CryptographicOperations.FixedTimeEquals(t.Hash.Span, hash) && t.IsValid(time.GetUtcNow()))
        ?? throw new UseCaseException(UseCaseError.NotFound, "this token is unknown, expired, revoked or already used");

    private AccessToken UseUp(AccessToken token)
    {
        var now = time.GetUtcNow();
        (token.Hash, token.UsedAt, token.ExpiresAt) = (ByteString.Empty, Timestamp.FromDateTimeOffset(now), Timestamp.FromDateTimeOffset(now + OnceOpen));
        return token;
    }

    private async Task ChangeAsync(Action<ConsoleAccess> change, CancellationToken cancellationToken) => await store.DecideAsync(
        await store.ViewAsync(cancellationToken),
        view =>
        {
            var cluster = view.Cluster?.Clone() ?? throw UseCaseException.NotFound("cluster", "default");
            change(cluster.ConsoleAccess ??= new ConsoleAccess());
            return new StoreTransaction().Update(cluster);
        },
        cancellationToken);
}
