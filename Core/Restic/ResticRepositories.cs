using SwarmOrleans.Contracts;

namespace SwarmOrleans.Restic;

/// <summary>Repositories that are read and written by the restic on the PATH, 0.14 or later.</summary>
public sealed class ResticRepositories(TimeProvider time) : IRepositories
{
    /// <inheritdoc/>
    public IRepository Open(TargetAccess access, string name, string password)
    {
        ArgumentNullException.ThrowIfNull(access);
        return new ResticRepository(new ResticLauncher(access, name, password, time), time);
    }
}
