namespace SwarmOrleans.Tests.EndToEnd.ApplicationCampaign;

/// <summary>The steps of a seed. Kinds are dealt like cards, so that even a short run meets many.</summary>
internal static class Schedule
{
    /// <summary>That many steps of <see cref="WithLongFaults"/> include all its fixed commands.</summary>
    public const int RequiredSteps = 9;

    private const string LongSuffix = ":long";
    private const int StepsPerLongFault = 6;

    private static readonly CommandKind[] FixedCommands =
        [CommandKind.LoseAgent, CommandKind.ReleaseWithErrors, CommandKind.Retire, CommandKind.LoseQuorum];

    private static readonly TimeSpan LongDuration = TimeSpan.FromSeconds(150);
    private static readonly TimeSpan NamedFaultDelay = TimeSpan.FromSeconds(5);

    // Long enough for a node's conditions to change.
    private static readonly TimeSpan ConditionDuration = TimeSpan.FromSeconds(15);

    /// <summary>
    /// One step for each name in a list such as "Backup,FullDisk,Restore+PowerCut,PowerCut:long". Faults strike the
    /// database's host.
    /// </summary>
    public static IEnumerable<Step> Parse(string steps)
    {
        string[] known = [.. Enum.GetNames<CommandKind>().Union(Enum.GetNames<FaultKind>())];
        foreach (var item in steps.Split(','))
        {
            var isLong = item.EndsWith(LongSuffix, StringComparison.Ordinal);
            var step = OnTheDatabase(FaultKind.None, isLong ? LongDuration : ConditionDuration);
            foreach (var name in (isLong ? item[..^LongSuffix.Length] : item).Split('+'))
            {
                Assert.True(
                    known.Contains(name), $"CAMPAIGN_FAULTS: '{name}' is not one of {string.Join(", ", known)}");
                if (Enum.TryParse<CommandKind>(name, out var command))
                {
                    var host = command == CommandKind.MoveVolume ? 1 : 0;
                    step = step with { Command = command, CommandHost = host, FaultDelay = NamedFaultDelay };
                }
                else
                {
                    step = step with { Fault = Enum.Parse<FaultKind>(name) };
                }
            }

            yield return step;
        }
    }

    /// <summary>The seed's steps, fixed commands, and a long fault of the database before every sixth.</summary>
    public static IEnumerable<Step> WithLongFaults(int seed)
    {
        // The first is certain to stop the site, so that every run has an outage.
        FaultKind[] others = [FaultKind.FreezeEngine, FaultKind.FullDisk, FaultKind.Partition];
        new Random(seed).Shuffle(others);
        FaultKind[] faults = [FaultKind.PowerCut, .. others];
        foreach (var (index, step) in From(seed).Index())
        {
            if (index % StepsPerLongFault == 0)
            {
                yield return OnTheDatabase(faults[index / StepsPerLongFault % faults.Length], LongDuration);
            }

            if (index == 1)
            {
                foreach (var fixedStep in FixedSteps(seed))
                {
                    yield return fixedStep;
                }
            }

            yield return step;
        }
    }

    public static IEnumerable<Step> From(int seed)
    {
        var random = new Random(seed);
        var commands = new Queue<CommandKind>();
        var faults = new Queue<FaultKind>();
        while (true)
        {
            var command = Deal(commands, random, FixedCommands);
            var isFaultItself = command is CommandKind.Reboot or CommandKind.ReplaceMachine;
            var fault = isFaultItself ? FaultKind.None : Deal(faults, random);
            if (command == CommandKind.None && fault == FaultKind.None)
            {
                continue;
            }

            var silencesHost = fault is FaultKind.Partition or FaultKind.KillSwarmd or FaultKind.PowerCut;
            var minimum = fault is FaultKind.FreezeEngine or FaultKind.FullDisk ? ConditionDuration : TimeSpan.Zero;
            yield return new Step
            {
                Command = command,
                CommandHost = command == CommandKind.MoveVolume ? random.Next(1, 3) : ChooseHost(random),
                Fault = fault,
                FaultHost = ChooseHost(random),
                FaultDelay = TimeSpan.FromMilliseconds(command == CommandKind.None ? 0 : random.Next(12_000)),
                LastsUntilDown = silencesHost && random.Next(3) > 0,
                FaultDuration = minimum + TimeSpan.FromMilliseconds(random.Next(1_000, 8_000)),
            };
        }
    }

    // A release that meets a fault may rightly fail, so only the retirement meets one.
    private static IEnumerable<Step> FixedSteps(int seed)
    {
        var calm = OnTheDatabase(FaultKind.None, TimeSpan.Zero);
        var faulty = From(seed).Skip(StepsPerLongFault).First(step => step.Fault != FaultKind.None);
        CommandKind[] commands = [.. FixedCommands];
        new Random(seed).Shuffle(commands);
        foreach (var (index, command) in commands.Index())
        {
            if (index == seed % commands.Length)
            {
                yield return calm with { Command = CommandKind.Backup };
                yield return calm with { Command = CommandKind.Restore, MustRestore = true };
                yield return calm with { Command = CommandKind.Restore, MustRestore = true };
            }

            // With an odd seed, the database is on one of the two managers that fail.
            var host = command == CommandKind.LoseQuorum ? seed % 2 : 0;
            var step = command == CommandKind.Retire ? faulty : calm;
            yield return step with { Command = command, CommandHost = host };
        }
    }

    private static Step OnTheDatabase(FaultKind fault, TimeSpan duration) => new()
    {
        Command = CommandKind.None,
        CommandHost = 0,
        Fault = fault,
        FaultHost = 0,
        FaultDelay = TimeSpan.Zero,
        LastsUntilDown = false,
        FaultDuration = duration,
    };

    // The database's host is chosen three times in five.
    private static int ChooseHost(Random random) => Math.Max(0, random.Next(-2, 3));

    private static T Deal<T>(Queue<T> deck, Random random, params T[] omitted)
        where T : struct, Enum
    {
        if (deck.Count == 0)
        {
            var cards = Enum.GetValues<T>().Except(omitted).ToArray();
            random.Shuffle(cards);
            Array.ForEach(cards, deck.Enqueue);
        }

        return deck.Dequeue();
    }
}
