namespace Clicks;

/// <summary>Every call is idempotent, so that the site can retry it.</summary>
public interface IUserGrain : IGrainWithStringKey
{
    /// <summary>The first login of a name sets its password.</summary>
    Task<bool> LogInAsync(string password);

    Task<int> CountAsync();

    /// <summary>Returns the new count once it is stored. A recent ID is not counted again.</summary>
    Task<int> ClickAsync(Guid id);
}
