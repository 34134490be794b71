namespace SwarmOrleans.Restic;

/// <summary>One run of restic.</summary>
/// <param name="Arguments">The command, its flags and its arguments.</param>
/// <param name="IsTransfer">Its work grows with the data. It gets a cache, and waits out a failing target.</param>
internal sealed record ResticCommand(IReadOnlyList<string> Arguments, bool IsTransfer)
{
    /// <summary>For how long it may read next to nothing.</summary>
    public TimeSpan StallLimit => TimeSpan.FromMinutes(IsTransfer ? 10 : 1);

    /// <summary>For how long it is repeated while another process holds a lock.</summary>
    /// <remarks>By default that is long enough for the leader to remove the lock of a machine that has died.</remarks>
    public TimeSpan LockWait { get; init; } = TimeSpan.FromMinutes(1);

    public bool TakesLock => Arguments[0] is not ("init" or "unlock") && !Arguments.Contains("--no-lock");

    /// <summary>Used in place of an empty cache or none, unless another run is using it.</summary>
    public LastingCache? Cache { get; init; }

    /// <summary>The programs that start restic, with their arguments.</summary>
    public IReadOnlyList<string> Wrapper { get; init; } = [];

    public string WorkingDirectory { get; init; } = "/";

    public string? NewPassword { get; init; }

    /// <summary>The repository on the same target that <c>copy</c> reads.</summary>
    public string? Source { get; init; }

    /// <summary>Adds files to the empty cache.</summary>
    public Action<string>? FillCache { get; init; }

    public bool MayFilesVanish { get; init; }

    public static ResticCommand Quick(params string[] arguments) => new(arguments, IsTransfer: false);

    public static ResticCommand Transfer(params string[] arguments) => new(arguments, IsTransfer: true);
}
