using System.Globalization;
using System.Text.RegularExpressions;
using SwarmOrleans.Contracts;
using SwarmOrleans.Lab.Engines;
using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>
/// An operator's eight steps on three managers with a database, uploads and a cache, and then the loss of the
/// database's machine. Numbered rows and files are read back after each. LOSS_SEEDS, such as 1-10, has the seeds.
/// POSTGRES_ENTRYPOINT may name a copy of the official image's script, which needs gosu.
/// </summary>
[Trait(Tier.Trait, Tier.Extended)]
public sealed partial class LossCampaignTests : ContinuousLabTest
{
    private const string Uploads = "shop_uploads";
    private const string Cache = "shop_cache";
    private const string Home = "/var/lib/postgresql";
    private const int Steps = 8;

    private const string Project = """
        x-app: &app
          environment: {VERSION: "RELEASE", PGHOST: db, PGUSER: postgres, PGPASSWORD: secret}
          volumes: ["uploads:/uploads"]
          deploy: {labels: {swarmorleans.backup-schedule: "*/5 * * * *", swarmorleans.backup-continuous: "false"}}
        services:
          db:
            image: IMAGE
            restart: always
            environment: {POSTGRES_PASSWORD: secret}
            ports: [{target: 5432, published: 5432, mode: host}]
            volumes: ["db:TARGET"]
            healthcheck: {test: pg_isready -h 127.0.0.1, interval: 5s, start_period: 2m, start_interval: 300ms}
            deploy: {labels: {swarmorleans.backup: postgres, swarmorleans.backup-trial: "false"}}
          migrate:
            <<: *app
            image: postgres:15
            entrypoint: [psql, -c, "create table if not exists n (i int); create table if not exists vRELEASE ()"]
            depends_on: {db: {condition: service_healthy}}
          web:
            <<: *app
            image: tiny
            restart: always
            depends_on: {migrate: {condition: service_completed_successfully}}
          cache:
            image: tiny
            restart: always
            volumes: ["cache:/cache"]
            deploy: {labels: {swarmorleans.backup-schedule: "*/15 * * * *"}}
        volumes: {db: , uploads: , cache: }
        """;

    private static readonly string[] Volumes = [Volume, Uploads, Cache];

    private readonly LossLedger _ledger = new(Volumes);
    private readonly List<string> _mistakes = [];
    private Random _random = new(0);
    private int _release;
    private bool _isFull;
    private Host? _dead;

    // The volumes that are on the dead machine, and whether "backup ls" had promised the last commits.
    private List<string> _lost = [];
    private bool _wasStreaming;

    public static TheoryData<int> Seeds
    {
        get
        {
            var range = (Environment.GetEnvironmentVariable("LOSS_SEEDS") ?? "1-10").Split('-')
                .Select(number => int.Parse(number, CultureInfo.InvariantCulture))
                .ToList();
            return [.. Enumerable.Range(range[0], range[^1] - range[0] + 1)];
        }
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task Operator_LosesOnlyWhatWasAnnounced(int seed)
    {
        _random = new Random(seed);
        await OpenShopAsync(isTogether: seed % 2 == 0);
        Func<Task<bool>>[] steps =
        [
            BackUpAsync, MakeMistakeAsync, RestoreAsync, RestoreAsync, RestoreAsync, UndoAsync, ReleaseAsync,
            UpgradeAsync, LoseAnyAsync, LoseAnyAsync, ReturnAsync, RollBackAsync, FillTargetAsync, FollowRemedyAsync,
        ];
        for (var done = 0; done < Steps;)
        {
            if (await steps[_random.Next(steps.Length)]())
            {
                done++;
                await StoreAsync();
            }
        }

        if (!_lost.Contains(Volume))
        {
            await ReturnAsync();
            await KillAsync(await HostOfAsync(Volume));
        }

        await RestoreAsync($"backup restore --lost-node {_dead}", mayBeRefused: false);
    }

    private static LabImage ServerImage(int major)
    {
        var image = ImageOf(major) with { Name = $"postgres:{major}" };
        if (Environment.GetEnvironmentVariable("POSTGRES_ENTRYPOINT") is not { } script)
        {
            return image;
        }

        var control = Path.Combine(Path.GetDirectoryName(image.Programs[^1])!, "pg_ctl");
        return image with
        {
            Programs = [.. image.Programs, control, "bash", "gosu"],
            Files = [.. image.Files, script],
            Scripts = new Dictionary<string, string>
            {
                // The official image has these directories, and a sample configuration that listens everywhere.
                ["/bin/docker-entrypoint.sh"] = $"""
                    mkdir -p /docker-entrypoint-initdb.d /run/postgresql /var /usr/bin
                    [ -e /var/run ] || ln -s /run /var/run
                    [ -e /usr/bin/env ] || ln -s /bin/env /usr/bin/env
                    [ "$1" != postgres ] || set -- "$@" -c 'listen_addresses=*'
                    exec bash {script} "$@"
                    """,
            },
        };
    }

    private static HashSet<int> NumbersIn(string text) =>
        [.. text.Lines().Select(line => int.Parse(line, CultureInfo.InvariantCulture))];

    [GeneratedRegex("""(?m)^  (?:Remedy|Or): [^"\n]*"swarmctl ((?:backup (?:restore|undo)|volume rm) [^"]+)""")]
    private static partial Regex Remedy();

    private async Task OpenShopAsync(bool isTogether)
    {
        LabImage[] images = [LabImage.Tiny, ServerImage(15), ServerImage(18)];
        await StartAsync(new LabOptions { Managers = 3, Images = images }, "restic");
        Target = Directory.CreateDirectory(Path.Combine(Lab.Directory, "target")).FullName;
        var paused = isTogether ? Hosts.SkipLast(1).ToList() : [];
        await Task.WhenAll(paused.Select(host => Swarm.CtlAsync("node", "pause", host.Name)));
        await DeployReleaseAsync(isUpgraded: false);
        await Task.WhenAll(paused.Select(host => Swarm.CtlAsync("node", "activate", host.Name)));
        await StoreAsync();
        await EnableAsync("--continuous");
        await UntilStreamingAsync();
        await StoreAsync();
    }

    private Task DeployReleaseAsync(bool isUpgraded) => DeployAsync(Project
        .Replace("RELEASE", $"{++_release}", StringComparison.Ordinal)
        .Replace("IMAGE", isUpgraded ? "postgres:18" : "postgres:15", StringComparison.Ordinal)
        .Replace("TARGET", isUpgraded ? Home : $"{Home}/data", StringComparison.Ordinal));

    private async Task<bool> IsUpgradedAsync() =>
        (await Swarm.ServiceAsync(Volume)).Spec.Task.Container.Mounts[0].Target == Home;

    private async Task<Host> HostOfAsync(string volume)
    {
        var name = (await ListAsync()).Backups.First(backup => backup.Volume == volume).NodeName;
        return Hosts.Single(host => host.Name == name);
    }

    // The files are written on their host, so that a stopped application holds nothing up.
    private async Task StoreAsync()
    {
        foreach (var volume in Volumes.Except(_lost))
        {
            if (volume == Volume)
            {
                await FindServerAsync();
                await SqlAsync($"insert into n values ({_ledger.NextNumber})");
            }
            else
            {
                var file = $"{DataOf(volume)}/{_ledger.NextNumber}";
                await (await HostOfAsync(volume)).ShellAsync($"echo stored > {file}; sync {file} {DataOf(volume)}");
            }

            _ledger.Add(volume);
        }

        await Task.Delay(TimeSpan.FromSeconds(1.5), TestContext.Current.CancellationToken);
    }

    private async Task<Dictionary<string, HashSet<int>>> ReadAsync()
    {
        var found = new Dictionary<string, HashSet<int>>();
        _lost = [];
        foreach (var volume in Volumes)
        {
            var host = await HostOfAsync(volume);
            if (host == _dead)
            {
                _lost.Add(volume);
            }
            else if (volume == Volume)
            {
                await FindServerAsync();
                found[volume] = NumbersIn(await SqlAsync("select i from n"));
            }
            else
            {
                found[volume] = NumbersIn(await host.ShellAsync($"ls {DataOf(volume)}"));
            }
        }

        return found;
    }

    private async Task<bool> BackUpAsync()
    {
        var volume = Volumes[_random.Next(Volumes.Length)];
        if (_isFull || _lost.Contains(volume))
        {
            return false;
        }

        await CtlAsync($"backup run {volume}");
        return true;
    }

    private Task<bool> MakeMistakeAsync()
    {
        _mistakes.Add(Now());
        Report($"== a mistake at {_mistakes[^1]}");
        return Task.FromResult(true);
    }

    private async Task<bool> RestoreAsync()
    {
        var time = _mistakes.Count > 0 ? _mistakes[_random.Next(_mistakes.Count)] : Now();
        var volume = _lost.FirstOrDefault(Volumes[_random.Next(Volumes.Length)]);
        var place = _lost.Count > 0 ? $" --node {Hosts.Last(host => host.IsOn)}" : "";
        string[] forms =
        [
            "backup restore shop",
            "backup restore shop --newest",
            $"backup restore shop --before {time}",
            _lost.Count > 0 ? $"backup restore --lost-node {_dead}" : $"backup restore shop --before {time} --only db",
            $"backup restore shop --only {volume}",
            $"volume restore {volume} --from-backup latest --force{place}",
        ];
        var line = forms[_random.Next(forms.Length)];
        await RestoreAsync(line, mayBeRefused: line.Contains("--before") || line.Contains("--from-backup"));
        return true;
    }

    private async Task RestoreAsync(string line, bool mayBeRefused)
    {
        var newest = await NewestBackupsAsync();
        var result = await TryAsync(Swarm.Contact, $"swarmctl {line} <<< y");
        var output = result.StandardOutput;
        if (output.Contains("the last reachable point", StringComparison.Ordinal))
        {
            await RestoreAsync(CommandIn(output), mayBeRefused: false);
            return;
        }

        var isOfOtherVersion = output.Contains("swarmctl service stop shop_db", StringComparison.Ordinal);
        Assert.True(result.IsSuccess || isOfOtherVersion || (mayBeRefused && !output.Contains(" loses ")), output);
        if (!result.IsSuccess)
        {
            return;
        }

        var rows = _ledger.Expected[Volume];
        var found = await ReadAsync();
        var announced = _ledger.Restored(output, found);
        var isChosen = line.Contains("--before") || line.Contains("--backup ");
        foreach (var volume in isChosen ? [] : newest.Keys.Intersect(announced.Keys))
        {
            Assert.DoesNotContain($"volume {volume} gets content that the restore", output);
            Assert.True(announced[volume] >= newest[volume], $"{volume} has a backup of {newest[volume]:u}");
            Assert.False(volume == Volume && _wasStreaming && !rows.SetEquals(found[Volume]), "commits are lost");
        }
    }

    // By lost volume, the time of its newest backup whose content no restore has replaced.
    private async Task<Dictionary<string, DateTimeOffset>> NewestBackupsAsync()
    {
        var client = new BackupControl.BackupControlClient(Swarm.Contact.Swarmd.Channel);
        var times = new Dictionary<string, DateTimeOffset>();
        foreach (var volume in _lost)
        {
            var list = await client.ListSnapshotsAsync(new ListSnapshotsRequest { Name = volume });
            times[volume] = list.Snapshots.Last(snapshot => !snapshot.IsReplaced).Time.ToDateTimeOffset();
        }

        return times;
    }

    private async Task<bool> UndoAsync()
    {
        if (!_ledger.CanUndo)
        {
            return false;
        }

        await UndoAsync("backup undo shop");
        return true;
    }

    private async Task UndoAsync(string line)
    {
        var result = await TryAsync(Swarm.Contact, $"swarmctl {line}");
        Assert.True(result.IsSuccess || (_dead is not null && !result.StandardOutput.Contains("Volume ")));
        if (result.IsSuccess)
        {
            _ledger.Undone(result.StandardOutput, await ReadAsync());
        }
    }

    private async Task<bool> ReleaseAsync()
    {
        if (_lost.Count == 0)
        {
            await DeployReleaseAsync(await IsUpgradedAsync());
        }

        return _lost.Count == 0;
    }

    private async Task<bool> UpgradeAsync()
    {
        if (_lost.Count > 0 || await IsUpgradedAsync())
        {
            return false;
        }

        await CtlAsync("service upgrade-database shop_db --image postgres:18");
        var found = await ReadAsync();
        Assert.Equal(_ledger.Expected[Volume].Order(), found[Volume].Order());
        _ledger.Replace([Volume], found);
        return true;
    }

    private async Task<bool> LoseAnyAsync()
    {
        if (_dead is not null)
        {
            return false;
        }

        await KillAsync(_random.Next(2) == 0 ? await HostOfAsync(Volume) : Hosts[_random.Next(Hosts.Count)]);
        return true;
    }

    private async Task KillAsync(Host host)
    {
        await CtlAsync("backup ls");
        _wasStreaming = (await PointAsync()).IsStreaming;
        Report($"== {host} dies");
        await LoseAsync(host);
        _dead = host;
        await ReadAsync();
    }

    private async Task<bool> ReturnAsync()
    {
        if (_dead is not { } host)
        {
            return false;
        }

        Report($"== {host} returns");
        await host.PowerOnAsync();
        await Swarm.UntilReadyAsync(host);
        await SetTargetAsync(_isFull, [host]);
        _dead = null;
        foreach (var (volume, items) in await ReadAsync())
        {
            Assert.Equal(_ledger.Expected[volume].Order(), items.Order());
        }

        return true;
    }

    private async Task<bool> RollBackAsync()
    {
        if (_lost.Count > 0)
        {
            return false;
        }

        Report("== the database's disk is rolled back to a snapshot");
        var data = DataOf(Volume);
        var kept = _ledger.Expected[Volume].ToHashSet();
        var chain = (await PointAsync()).Ranges.LastOrDefault()?.ChainId;
        await WhileStoppedAsync($"rm -rf snapshot; cp -a {data} snapshot");
        await StoreAsync();
        await WhileStoppedAsync($"find {data} -mindepth 1 -delete; cp -a snapshot/* {data}");
        _ledger.RollBack(Volume, kept);
        await Wait.UntilAsync(
            "the chain ends",
            async () => (await PointAsync()).Ranges.All(range => !range.IsOpen || range.ChainId != chain));
        return true;

        async Task WhileStoppedAsync(string line)
        {
            await CtlAsync("service stop shop_db");
            await Server.ShellAsync(line);
            await CtlAsync("service start shop_db");
            await FindServerAsync();
        }
    }

    private async Task<bool> FillTargetAsync()
    {
        _isFull = !_isFull;
        Report(_isFull ? "== the target takes no writes" : "== the target takes writes again");
        await SetTargetAsync(_isFull, Hosts.Where(host => host.IsOn));
        return true;
    }

    private async Task SetTargetAsync(bool isFull, IEnumerable<Host> hosts)
    {
        foreach (var host in hosts)
        {
            await host.ShellAsync(isFull ? $"mount --bind -o ro {Target} {Target}" : $"umount -l {Target} || true");
        }
    }

    private async Task<bool> FollowRemedyAsync()
    {
        var status = (await TryAsync(Swarm.Contact, "swarmctl status")).StandardOutput;
        if (Remedy().Match(status) is not { Success: true } match)
        {
            return false;
        }

        var line = match.Groups[1].Value;
        if (line.StartsWith("backup restore", StringComparison.Ordinal))
        {
            await RestoreAsync(line, mayBeRefused: false);
        }
        else if (line.StartsWith("backup undo", StringComparison.Ordinal))
        {
            await UndoAsync(line);
        }
        else
        {
            await CtlAsync(line);
        }

        return true;
    }
}
