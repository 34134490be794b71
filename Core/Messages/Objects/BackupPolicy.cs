namespace SwarmOrleans.Contracts;

/// <summary>The settings of automatic backups, with their defaults.</summary>
public sealed partial class BackupPolicy
{
    /// <summary>Whether a public key is set.</summary>
    public bool IsEnabled => PublicKey.Length > 0;

    /// <summary>The time between backups.</summary>
    public TimeSpan EffectiveInterval => Interval?.ToTimeSpan() ?? TimeSpan.FromHours(1);

    /// <summary>The number of backups that each manager keeps.</summary>
    public int EffectiveRetention => Retention == 0 ? 24 : int.CreateSaturating(Retention);
}
