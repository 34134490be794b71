using System.CommandLine;
using SwarmOrleans.Campaign;
using SwarmOrleans.Campaign.Managers;
using SwarmOrleans.Lab;

var minutes = new Option<double>("--minutes") { Description = "how long things go wrong", DefaultValueFactory = _ => 2 };
var managers = new Option<int>("--managers") { Description = "manager processes, 3 to 5", DefaultValueFactory = _ => 3 };
var clients = new Option<int>("--clients") { Description = "concurrent readers and writers", DefaultValueFactory = _ => 12 };
var seed = new Option<int>("--seed") { Description = "decides what goes wrong and when", DefaultValueFactory = _ => Random.Shared.Next() };
var directory = new Option<string>("--directory") { Description = "where the managers' state and logs are left after a failure", DefaultValueFactory = _ => Path.GetTempPath() };

var election = new Option<int?>("--election-timeout") { Description = "a fixed one for the managers, in milliseconds" };

var faults = new Command("faults", "kills, suspensions, partitions, full, slow and lost disks, while clients read and write; then every answer is checked")
{
    minutes, managers, clients, seed, directory, election,
};
faults.SetAction((given, end) => RunAsync(given, swarm => new FaultCampaign(swarm, given.GetValue(clients), given.GetValue(seed)).RunAsync(Minutes(given), end)));

var stall = new Option<int>("--stall") { Description = "how long a disk stalls, again and again, in milliseconds", DefaultValueFactory = _ => 100 };
var calm = new Command("calm", "counts elections while nothing is broken but all processors are busy and syncs are slow: there must be none")
{
    minutes, managers, clients, seed, directory, election, stall,
};
calm.SetAction((given, end) => RunAsync(
    given,
    swarm => new CalmCampaign(swarm, given.GetValue(clients), given.GetValue(seed), TimeSpan.FromMilliseconds(given.GetValue(stall))).RunAsync(Minutes(given), end)));

var hang = new Command("hang", "hangs the leader's disk, and waits until another manager accepts a write") { managers, directory, election };
hang.SetAction((given, _) => RunAsync(given, HangCampaign.RunAsync));

var requests = new Command("requests", "sends a manager's Docker API requests that are almost right, beside a thousand silent clients: each must get an answer with a reason")
{
    minutes, seed, directory,
};
requests.SetAction(async (given, end) =>
{
    var own = Directory.CreateDirectory(Path.Combine(given.GetValue(directory)!, $"campaign-{Guid.NewGuid():N}")).FullName;
    Console.WriteLine($"seed {given.GetValue(seed)}, {Minutes(given)}; what the manager writes is in {own}");
    return await RequestCampaign.RunAsync(own, given.GetValue(seed), Minutes(given), end) ? 0 : 1;
});

return await new RootCommand("Campaigns against real managers, each in a network namespace of its own. Needs root.") { faults, calm, hang, requests }
    .Parse(args).InvokeAsync(new InvocationConfiguration { ProcessTerminationTimeout = TimeSpan.FromMinutes(10) });

TimeSpan Minutes(ParseResult given) => TimeSpan.FromMinutes(given.GetValue(minutes));

// 0: nothing was wrong; 1: something was; 2: this machine does not allow it.
async Task<int> RunAsync(ParseResult given, Func<Swarm, Task<bool>> campaign)
{
    var own = Directory.CreateDirectory(Path.Combine(given.GetValue(directory)!, $"campaign-{Guid.NewGuid():N}")).FullName;
    var isGood = false;
    Console.WriteLine(given.CommandResult.Command.Name == "hang"
        ? $"{given.GetValue(managers)} managers"
        : $"seed {given.GetValue(seed)}, {given.GetValue(managers)} managers, {Minutes(given)}");
    try
    {
        await using var swarm = await Swarm.StartAsync(given.GetValue(managers), given.GetValue(election), own);
        try
        {
            isGood = await campaign(swarm);
        }
        catch (Exception e) when (e is CampaignException or LabException)
        {
            Console.WriteLine(e.Message);
        }

        if (!isGood)
        {
            await swarm.KeepAsync();
        }
    }
    catch (NotPossibleHereException e)
    {
        Console.WriteLine($"not possible here: {e.Message}");
        Directory.Delete(own, recursive: true);
        return 2;
    }
    catch (Exception e) when (e is CampaignException or LabException)
    {
        Console.WriteLine(e.Message);
    }

    if (isGood)
    {
        Directory.Delete(own, recursive: true);
        return 0;
    }

    Console.WriteLine($"what the managers wrote is in {own}");
    return 1;
}
