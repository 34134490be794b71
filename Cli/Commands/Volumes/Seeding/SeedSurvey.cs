using Grpc.Core;
using SwarmOrleans.Cli.Projects;
using SwarmOrleans.Compose.Seeding;
using SwarmOrleans.Compose.Shipping;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Volumes;

/// <summary>Reads a directory and, where that is not enough to compare them, its volume.</summary>
internal sealed class SeedSurvey(SeededVolumes.SeededVolumesClient client, SeededDirectory directory)
{
    private Dictionary<string, string> _seed = [];

    public SeededDirectory Directory => directory;

    /// <summary>Null if the directory cannot be read.</summary>
    public byte[]? Archive { get; private set; }

    public Dictionary<string, string> Checksums { get; private set; } = [];

    /// <summary>Null if there is nothing to compare with.</summary>
    public SeedDrift? Drift { get; private set; }

    /// <summary>Why the directory or the volume could not be read; null if they could.</summary>
    public string? Error { get; private set; }

    /// <param name="record">Gets the seed of a volume that this deployment creates or finds.</param>
    /// <param name="needsVolume">The volume is read even if the directory has not changed.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    public async Task RunAsync(MountRecord record, bool needsVolume, CancellationToken cancellationToken)
    {
        try
        {
            Archive = new ProjectFiles().Pack(directory.Source, [], keepsTimes: false);
            Checksums = SeedChecksums.OfArchive(Archive);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            Error = e.Message.TrimEnd('.');
            return;
        }

        var seed = record.SeedOf(directory.Volume);
        Drift = seed is null ? null : new SeedDrift(seed, Checksums, []);
        if (Drift is { HasLocalChanges: false } && !needsVolume)
        {
            return;
        }

        var isNew = seed is null && record[directory.Name] is null && !directory.IsMounted;
        var found = isNew ? new ListSeededFilesResponse() : await ListAsync(seed, cancellationToken);
        if (found is null)
        {
            return;
        }

        if (found.Copies.Count == 0 && !directory.IsMounted)
        {
            seed = Checksums;
            record.SetSeed(directory.Volume, seed);
        }
        else if (seed is null)
        {
            // Earlier releases recorded no seed. It is stored with the next change that is made anyway.
            seed = found.Seed?.Checksums.ToDictionary()
                ?? Checksums.Where(file => found.Copies.All(copy => copy.Checksums.Contains(file))).ToDictionary();
            if (!directory.IsMounted || (needsVolume && new SeedDrift(seed, Checksums, []).HasLocalChanges))
            {
                record.SetSeed(directory.Volume, seed);
            }
        }

        _seed = seed;
        Drift = new SeedDrift(seed, Checksums, found.Copies);
    }

    /// <summary>Reads the volume again, since tasks may have written to it meanwhile.</summary>
    public async Task RefreshAsync(CancellationToken cancellationToken)
    {
        if (await ListAsync(_seed, cancellationToken) is { } found)
        {
            Drift = new SeedDrift(_seed, Checksums, found.Copies);
        }
    }

    private async Task<ListSeededFilesResponse?> ListAsync(
        Dictionary<string, string>? seed, CancellationToken cancellationToken)
    {
        var request = new ListSeededFilesRequest
        {
            Volume = directory.Volume,
            Paths = { Checksums.Keys.Union((seed ?? []).Keys) },
            IncludesSeed = seed is null,
        };
        try
        {
            return await client.ListSeededFilesAsync(request, cancellationToken: cancellationToken);
        }
        catch (RpcException e)
            when (e.StatusCode == StatusCode.PermissionDenied && seed is null && !directory.IsMounted)
        {
            // A stack owns a volume only from its first mount on.
            return new ListSeededFilesResponse();
        }
        catch (RpcException e) when (e.StatusCode is StatusCode.FailedPrecondition or StatusCode.PermissionDenied)
        {
            Error = e.Status.Detail;
        }

        return null;
    }
}
