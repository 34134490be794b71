using Microsoft.AspNetCore.Identity;

namespace Clicks;

[GenerateSerializer]
public sealed class User
{
    [Id(0)]
    public string? PasswordHash { get; set; }

    [Id(1)]
    public int Clicks { get; set; }

    [Id(2)]
    public Guid[] RecentClickIds { get; set; } = [];
}

public sealed class UserGrain([PersistentState("user")] IPersistentState<User> user) : Grain, IUserGrain
{
    private const int RememberedClicks = 100;

    private static readonly PasswordHasher<User> Hasher = new();

    public async Task<bool> LogInAsync(string password)
    {
        if (user.State.PasswordHash is { } hash)
        {
            return Hasher.VerifyHashedPassword(user.State, hash, password) != PasswordVerificationResult.Failed;
        }

        user.State.PasswordHash = Hasher.HashPassword(user.State, password);
        await SaveAsync();
        return true;
    }

    public Task<int> CountAsync() => Task.FromResult(user.State.Clicks);

    public async Task<int> ClickAsync(Guid id)
    {
        if (user.State.RecentClickIds.Contains(id))
        {
            return user.State.Clicks;
        }

        user.State.Clicks++;
        user.State.RecentClickIds = [.. user.State.RecentClickIds.TakeLast(RememberedClicks - 1), id];
        await SaveAsync();
        return user.State.Clicks;
    }

    private async Task SaveAsync()
    {
        try
        {
            await user.WriteStateAsync();
        }
        catch
        {
            // The write may or may not have happened, so the next call reads the state again.
            DeactivateOnIdle();
            throw;
        }
    }
}
