using System.Security.Cryptography;
using System.Text;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control;
using SwarmOrleans.Restic;

namespace SwarmOrleans.Silo.OffsiteBackups;

/// <summary>The repositories of a target as a manager uses them: it alone creates them and holds their keys.</summary>
internal sealed class TargetRepositories(IRepositories repositories)
{
    // A worker that has one volume's password must not be able to guess the operator's quickly.
    private const int Rounds = 600_000;
    private const int KeyBytes = 32;

    /// <summary>The password that opens one volume's repository, and no other (BAK-4).</summary>
    public static string PasswordOf(BackupTarget target, string volume)
    {
        var salt = Encoding.UTF8.GetBytes($"swarmorleans/{BackupNames.RepositoryOf(volume)}");
        var key = Rfc2898DeriveBytes.Pbkdf2(target.Password, salt, Rounds, HashAlgorithmName.SHA256, KeyBytes);
        return Convert.ToHexStringLower(key);
    }

    /// <summary>Opens a repository with the operator's password.</summary>
    public IRepository Open(BackupTarget target, string name) =>
        repositories.Open(target.Access, name, target.Password);

    /// <summary>The complete snapshots; none if the target has no such repository.</summary>
    public async Task<IReadOnlyList<BackupSnapshot>> ListAsync(
        BackupTarget target, string name, CancellationToken cancellationToken)
    {
        try
        {
            return (await Open(target, name).ListAsync(cancellationToken)).Complete;
        }
        catch (ResticException e) when (e.Error == ResticError.NoRepository)
        {
            await RequireTargetAsync(target, cancellationToken);
            return [];
        }
    }

    /// <summary>Creates the repository of the state, or checks that the one that is there is this cluster's.</summary>
    public async Task AdoptAsync(BackupTarget target, string clusterId, CancellationToken cancellationToken)
    {
        var state = Open(target, BackupNames.State);
        try
        {
            var snapshots = (await state.ListAsync(cancellationToken)).Complete;
            if (snapshots.FirstOrDefault(snapshot => snapshot.Owner != clusterId) is { } foreign)
            {
                throw UseCaseException.Precondition(
                    $"{target.Access.Url} has the backups of another swarm, {foreign.Owner}; choose another path, "
                    + "or bring that swarm back with \"swarmd recover\" on an empty machine");
            }
        }
        catch (ResticException e) when (e.Error == ResticError.NoRepository)
        {
            await state.CreateAsync(cancellationToken);
        }
    }

    /// <summary>
    /// Returns when the repository exists, has no stale lock, and <paramref name="password"/> opens it.
    /// </summary>
    public async Task PrepareAsync(
        BackupTarget target, string name, string password, CancellationToken cancellationToken)
    {
        try
        {
            await repositories.Open(target.Access, name, password).UnlockAsync(cancellationToken);
            return;
        }
        catch (ResticException e) when (e.Error == ResticError.NoRepository)
        {
            await RequireTargetAsync(target, cancellationToken);
            await Open(target, name).CreateAsync(cancellationToken);
        }
        catch (ResticException e) when (e.Error == ResticError.WrongPassword && password != target.Password)
        {
            // An earlier attempt has ended between the creation and the key.
            await Open(target, name).UnlockAsync(cancellationToken);
        }

        if (password != target.Password)
        {
            await Open(target, name).AddKeyAsync(password, cancellationToken);
        }
    }

    // Only "backup enable" begins a target. Otherwise a disk that is not mounted would get backups at its mount point.
    private async Task RequireTargetAsync(BackupTarget target, CancellationToken cancellationToken)
    {
        try
        {
            await Open(target, BackupNames.State).ListAsync(cancellationToken);
        }
        catch (ResticException e) when (e.Error == ResticError.NoRepository)
        {
            throw new ResticException(
                ResticError.Other,
                $"this manager finds no backups at {target.Access.Url}; mount it, "
                + "or begin again with \"swarmctl backup enable\"");
        }
    }
}
