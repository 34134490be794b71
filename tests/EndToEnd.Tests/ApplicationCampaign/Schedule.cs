namespace SwarmOrleans.Tests.EndToEnd.ApplicationCampaign;

/// <summary>The steps of a seed. Kinds are dealt like cards, so that even a short run meets many.</summary>
internal static class Schedule
{
    public static IEnumerable<Step> From(int seed)
    {
        var random = new Random(seed);
        var commands = new Queue<CommandKind>();
        var faults = new Queue<FaultKind>();
        while (true)
        {
            var command = Deal(commands, random);
            var fault = Deal(faults, random);
            if (command == CommandKind.None && fault == FaultKind.None)
            {
                continue;
            }

            var silencesHost = fault is FaultKind.Partition or FaultKind.KillSwarmd or FaultKind.PowerCut;
            yield return new Step
            {
                Command = command,
                CommandHost = command == CommandKind.MoveVolume ? random.Next(1, 3) : ChooseHost(random),
                Fault = fault,
                FaultHost = ChooseHost(random),
                FaultDelay = TimeSpan.FromMilliseconds(command == CommandKind.None ? 0 : random.Next(12_000)),
                LastsUntilDown = silencesHost && random.Next(3) > 0,
                FaultDuration = TimeSpan.FromMilliseconds(random.Next(1_000, 8_000)),
            };
        }
    }

    // The database's host is chosen three times in five.
    private static int ChooseHost(Random random) => Math.Max(0, random.Next(-2, 3));

    private static T Deal<T>(Queue<T> deck, Random random)
        where T : struct, Enum
    {
        if (deck.Count == 0)
        {
            var cards = Enum.GetValues<T>();
            random.Shuffle(cards);
            Array.ForEach(cards, deck.Enqueue);
        }

        return deck.Dequeue();
    }
}
