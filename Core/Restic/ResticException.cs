namespace SwarmOrleans.Restic;

/// <summary>Why restic has failed.</summary>
public enum ResticError
{
    /// <summary>Any other cause, such as damaged data, or a target that refuses the credentials.</summary>
    Other,

    /// <summary>There is no restic on this machine, or it is too old.</summary>
    NotInstalled,

    /// <summary>The target answers, and has no such repository.</summary>
    NoRepository,

    /// <summary>The password does not open it.</summary>
    WrongPassword,

    /// <summary>Another process has locked it.</summary>
    Locked,

    /// <summary>The target does not answer, or keeps failing. That says nothing about its data.</summary>
    Unreachable,
}

/// <summary>restic has failed. The message is one line, without credentials.</summary>
public sealed class ResticException(ResticError error, string message) : IOException(message)
{
    /// <summary>The cause.</summary>
    public ResticError Error { get; } = error;

    /// <summary>The target has reached its limit on downloads.</summary>
    public bool IsOverLimit { get; init; }

    /// <summary>Whether restic has got as far as the repository, so that the failure counts against it.</summary>
    public bool IsAboutRepository { get; init; } = error is not (ResticError.NotInstalled or ResticError.Unreachable);
}
