using System.Text.RegularExpressions;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;
using SwarmOrleans.Tests.Simulation.Sabotage;
using SwarmOrleans.Tests.Simulation.World;

namespace SwarmOrleans.Tests.Simulation.Attachment;

/// <summary>
/// A Compose project and its user, who edits the file, follows the remedies of refusals, and objects to needless ones.
/// </summary>
internal sealed partial class Site(
    SimWorld world, Random random, SiteCommands commands, Disks disks, Rows rows, Diary diary)
{
    private const string Home = "/var/lib/postgresql/data";

    private static readonly string?[] DataDirectories = [null, Home, $"{Home}/pgdata", "/pgdata"];

    private readonly FileEntry[] _file =
    [
        new("db", "postgres:17.", Home, "db-1"),
        new("app", $"{Behaviour.Good}:", "/uploads", ""),
        new("wiki", $"{Behaviour.Good}:", "/pages", "/srv/wiki-1"),
    ];

    private readonly Dictionary<string, Place> _removed = [];

    public IEnumerable<string> Names => _file.Select(entry => entry.Name);

    public bool IsUp => ServiceOf(_file[0].Name) is not null;

    private StoreView View => world.Observer.Current;

    public Service? ServiceOf(string name) =>
        View.FindByName<Service>(name) is { PendingDelete: false } service ? service : null;

    /// <summary>That of a deployed service, or the one that it had before "down"; null if there is neither.</summary>
    public Place? PlaceOf(string name) =>
        ServiceOf(name) is { } service ? Place.Of(service) : _removed.GetValueOrDefault(name);

    /// <returns>The name of the edited service.</returns>
    public string Edit()
    {
        var index = random.Next(_file.Length);
        var entry = _file[index];
        var name = entry.Name;
        string?[] sources = [$"{name}-1", $"{name}-2", "", "", $"/srv/{name}-1", $"/srv/{name}-2", null];
        _file[index] = random.Next(6) switch
        {
            0 => entry with { Version = entry.Version + 1 },
            < 4 when entry.Target == Home => entry with { DataDirectory = Pick(DataDirectories) },
            _ => entry with { Source = Pick(sources) },
        };

        // The label goes, stays from an earlier change, names this data, or names some other.
        var consent = Pick([null, null, entry.Consent, PlaceOf(name)?.Name, $"{name}-0"]);
        _file[index] = _file[index] with { Consent = consent };
        return name;
    }

    public async Task UpAsync(bool renews = false)
    {
        if (await TryUpAsync(_file, renews) is not { } refusal)
        {
            return;
        }

        var sent = _file.ToArray();
        foreach (var match in Refusal().Matches(refusal).Cast<Match>())
        {
            var index = Array.FindIndex(_file, entry => entry.Name == match.Groups["service"].Value);
            var place = RequireReason(_file[index], renews);
            var consenting = _file[index] with { Consent = match.Groups["names"].Value };
            diary.Require(consenting.Names(place), $"the refusal does not name {place.Name}");
            var keeps = random.Next(2) == 0;
            diary.Count(Happening.KeepingAfterRefusal, keeps);
            sent[index] = keeps ? _file[index].At(place) : consenting;
            _file[index] = keeps || !world.Saboteur.Does(InjectedBug.ConsentToAll) ? sent[index] : _file[index];
        }

        // An automatic rollback may have given a service other data meanwhile.
        var places = Names.Select(PlaceOf).ToList();
        var again = await TryUpAsync(sent, renews);
        diary.Require(again is null || !places.SequenceEqual(Names.Select(PlaceOf)), "the remedy does not help");
    }

    public async Task DownAsync(bool deletesVolumes)
    {
        diary.Note(deletesVolumes ? "down -v" : "down");
        var anonymous = Names.Where(_ => IsUp).Select(PlaceOf).Where(place => place!.IsAnonymous).ToList();
        await commands.DownAsync(service => _removed[service.Spec.Annotations.Name] = Place.Of(service));
        if (deletesVolumes)
        {
            var sources = _file.Select(entry => entry.Source).Concat(anonymous.Select(place => place!.Source));
            await DeleteVolumesAsync([.. sources.OfType<string>()]);
        }
    }

    public async Task RollBackAsync()
    {
        if (!IsUp || View.ReleasesOf(FileEntry.Project) is not { Count: > 1 } releases)
        {
            return;
        }

        var release = releases[random.Next(releases.Count - 1)];
        diary.Note($"rollback to {release.Number} of {releases[^1].Number}");
        var isPastAnEdit = View.Find<ReleaseSpecs>(release.Id)!.Services
            .Select(released => new Service { Id = released.ServiceId, Spec = released.Spec })
            .Any(earlier => rows.AreOwedTo(earlier.Spec.Annotations.Name)
                && !Place.Of(earlier).HasFilesOf(PlaceOf(earlier.Spec.Annotations.Name)!));
        try
        {
            await commands.RollBackAsync(release.Number);
            diary.Count(Happening.RollbackPastAnEdit, isPastAnEdit);
        }
        catch (UseCaseException e)
        {
            diary.Require(holds: false, e.Message);
        }
    }

    [GeneratedRegex("""service (?<service>\w+) would leave the data .*leave-data=(?<names>[^"]+)" """)]
    private static partial Regex Refusal();

    private T Pick<T>(T[] choices) => choices[random.Next(choices.Length)];

    // The command ends the project's memory, also of the directories and volumes that it does not delete.
    private async Task DeleteVolumesAsync(HashSet<string> sources)
    {
        diary.Count(Happening.DownWithVolumes, Names.Any(rows.AreOwedTo));
        await commands.DeleteVolumesAsync(sources);
        _removed.Clear();
        foreach (var name in Names)
        {
            rows.Release(name);
        }

        foreach (var node in world.Agents.Values.Where(agent => agent is { IsUp: true, IsIsolated: false }))
        {
            foreach (var source in sources)
            {
                disks.WriteOff(node.NodeId, source);
            }
        }
    }

    // Returns the refusal of the rule; null if there is none.
    private async Task<string?> TryUpAsync(FileEntry[] sent, bool renews)
    {
        var entries = sent.Select(e => $"{e.Name} v{e.Version} '{e.Source ?? "-"}' {e.DataDirectory} [{e.Consent}]");
        diary.Note($"up{(renews ? " -V" : "")}: {string.Join(", ", entries)}");
        var places = Names.Select(PlaceOf).ToList();
        var wasUp = IsUp;
        try
        {
            await commands.UpAsync(sent, renews);
        }
        catch (UseCaseException e)
        {
            diary.Note(e.Message);
            var isRefusal = Refusal().IsMatch(e.Message);
            diary.Require(isRefusal || View.All<Service>().Any(service => service.PendingDelete), "up fails");
            return isRefusal ? e.Message : null;
        }

        foreach (var (entry, place) in _file.Zip(places).Where(service => service.Second is not null))
        {
            NoteDeployment(entry, place!, renews, wasUp);
        }

        return null;
    }

    private void NoteDeployment(FileEntry entry, Place former, bool renews, bool wasUp)
    {
        var hasRows = rows.AreOwedTo(entry.Name);
        if (renews && former.IsAnonymous)
        {
            diary.Count(Happening.Renewal, hasRows);
            var isNew = PlaceOf(entry.Name)!.Source != former.Source;
            diary.Require(isNew, $"{entry.Name} keeps its anonymous volume despite -V");
            rows.Release(entry.Name);
        }
        else if (entry.Keeps(former))
        {
            diary.Count(Happening.ReturnToAnonymousVolume, hasRows && former.IsAnonymous && !wasUp);
        }
        else if (entry.Names(former))
        {
            diary.Count(Happening.Consent, hasRows);
            rows.Release(entry.Name);
        }
        else
        {
            diary.Count(Happening.EditWithoutData, !hasRows && former.Source is not null);
        }
    }

    // Returns the place that the entry would leave.
    private Place RequireReason(FileEntry entry, bool renews)
    {
        var place = PlaceOf(entry.Name);
        if (place?.Source is null || entry.Keeps(place) || !disks.HasData(place.Source)
            || (renews && place.IsAnonymous))
        {
            throw diary.Violation(nameof(Site), $"{entry.Name} is refused, though it leaves no data at {place}");
        }

        diary.Count(
            entry.Source == entry.At(place).Source ? Happening.RefusalOfDataDirectory
            : place.IsAnonymous ? Happening.RefusalForAnonymousVolume
            : LocalMounts.IsBind(place.Source) ? Happening.RefusalForDirectory
            : Happening.RefusalForNamedVolume);
        diary.Count(Happening.RefusalAfterDown, !IsUp);
        diary.Count(Happening.RefusalDespiteOtherConsent, entry.Consent is not null && !entry.Names(place));
        return place;
    }
}
