using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Backups;

/// <summary>The volumes of one server, each with its former content in place and its next one beside it.</summary>
internal sealed class StagedPlaces : IDisposable
{
    private readonly List<BindSite> _sites = [];

    private StagedPlaces()
    {
    }

    /// <summary>By volume or bound path.</summary>
    public Dictionary<string, DiskPlace> ByVolume { get; } = [];

    public static async Task<StagedPlaces> OpenAsync(
        VolumeAccess volumes, UpgradeCommand server, CancellationToken cancellationToken)
    {
        var root = (await volumes.Engine.DescribeAsync(cancellationToken)).Root;
        var places = new StagedPlaces();
        try
        {
            foreach (var command in server.Places)
            {
                await places.AddAsync(volumes, root, command, cancellationToken);
            }

            return places;
        }
        catch
        {
            places.Dispose();
            throw;
        }
    }

    public void Dispose() => _sites.ForEach(site => site.Dispose());

    private async Task AddAsync(
        VolumeAccess volumes, string root, RestoreCommand command, CancellationToken cancellationToken)
    {
        DiskPlace place = new VolumePlace(volumes, root, command);
        if (command.Bind is not null)
        {
            _sites.Add(await volumes.Binds.OpenAsync(command.Volume, cancellationToken));
            place = new BindPlace(volumes, _sites[^1], command);
        }

        // What is beside the volume is about to be changed, so it must not be the old data.
        if (new ContentSwap(place, command) is not { IsOutdated: false, Content: RestoreContent.Former })
        {
            throw new BackupException($"{place.Aside} is no longer staged for this restore");
        }

        ByVolume[command.Volume] = place;
    }
}
