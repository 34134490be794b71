using System.CommandLine;
using SwarmOrleans.Cli.Flags;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Backups;

/// <summary>The flags of <c>backup enable</c> for the schedule, the retention and the other settings.</summary>
internal sealed class SettingsFlags
{
    private readonly Option<string> _schedule = new("--schedule")
    {
        Description = "when backups run, as a cron expression",
        DefaultValueFactory = _ => "0 3 * * *",
    };

    private readonly Option<string?> _checkSchedule = new("--check-schedule")
    {
        Description = "when the repositories are checked and pruned, as a cron expression; \"0 5 * * *\" by default",
    };

    private readonly Option<string?> _timeZone = new("--time-zone")
    {
        Description = "time zone of the schedule, such as Europe/Berlin; UTC by default",
    };

    private readonly Option<string> _pauseLimit = new("--pause-limit")
    {
        Description = "longest pause of a volume's containers, from 1s to 10m; a backup that needs more fails",
        DefaultValueFactory = _ => "10s",
    };

    private readonly Option<bool?> _bindMounts = new("--bind-mounts")
    {
        Description = "back up the files that services bind; on if backups were off, otherwise unchanged by default",
    };

    private readonly Option<bool?> _continuous = new("--continuous")
    {
        Description = "stream the WAL of every PostgreSQL to a second node and to the target; "
            + "off if backups were off, otherwise unchanged by default",
    };

    private readonly Option<int> _hourly = new("--keep-hourly")
    {
        Description = "number of hours to keep one backup of; "
            + "until it is given, 24 for what is backed up more often than hourly",
    };

    private readonly Option<int> _last = Keep("--keep-last", "number of latest backups to keep", 10);
    private readonly Option<int> _daily = Keep("--keep-daily", "number of days to keep one backup of", 7);
    private readonly Option<int> _weekly = Keep("--keep-weekly", "number of weeks to keep one backup of", 4);
    private readonly Option<int> _monthly = Keep("--keep-monthly", "number of months to keep one backup of", 6);

    public void AddTo(Command command)
    {
        foreach (var option in new Option[] { _schedule, _timeZone, _last, _daily, _weekly, _monthly, _pauseLimit })
        {
            command.Add(option);
        }

        command.Add(_checkSchedule);
        command.Add(_bindMounts);
        command.Add(_continuous);
        command.Add(_hourly);
    }

    public BackupSettings Read(ParseResult result)
    {
        var settings = ReadValues(result);
        if (result.GetValue(_bindMounts) is { } bindMounts)
        {
            settings.BindMounts = bindMounts;
        }

        if (result.GetValue(_continuous) is { } continuous)
        {
            settings.Continuous = continuous;
        }

        if (SpecFlags.IsGiven(result, _hourly))
        {
            settings.KeepHourly = CountOf(result, _hourly);
        }

        return settings;
    }

    public ExplicitRetention ReadExplicit(ParseResult result) => new()
    {
        Last = SpecFlags.IsGiven(result, _last),
        Daily = SpecFlags.IsGiven(result, _daily),
        Weekly = SpecFlags.IsGiven(result, _weekly),
        Monthly = SpecFlags.IsGiven(result, _monthly),
    };

    public OmittedSettings ReadOmitted(ParseResult result) => new()
    {
        Schedule = !SpecFlags.IsGiven(result, _schedule),
        TimeZone = !SpecFlags.IsGiven(result, _timeZone),
        CheckSchedule = !SpecFlags.IsGiven(result, _checkSchedule),
        PauseLimit = !SpecFlags.IsGiven(result, _pauseLimit),
    };

    private BackupSettings ReadValues(ParseResult result) => new()
    {
        Schedule = result.GetValue(_schedule)!,
        CheckSchedule = result.GetValue(_checkSchedule) ?? "",
        TimeZone = result.GetValue(_timeZone) ?? "",
        KeepLast = CountOf(result, _last),
        KeepDaily = CountOf(result, _daily),
        KeepWeekly = CountOf(result, _weekly),
        KeepMonthly = CountOf(result, _monthly),
        PauseLimit = Durations.Parse(_pauseLimit.Name, result.GetValue(_pauseLimit)!),
    };

    private static Option<int> Keep(string name, string description, int count) =>
        new(name) { Description = description, DefaultValueFactory = _ => count };

    private static uint CountOf(ParseResult result, Option<int> option)
    {
        var count = result.GetValue(option);
        if (count < 0)
        {
            throw new CommandException($"{option.Name}: must not be negative");
        }

        return (uint)count;
    }
}
