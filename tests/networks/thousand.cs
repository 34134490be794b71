// What it costs a node to learn of 1,000 tasks of one service, its commands included, while they come in bit by bit. As root, in a network namespace of its own:
//   dotnet build tests/networks/thousand.cs && ip netns add thousand && nsenter --net=/run/netns/thousand dotnet run --no-build tests/networks/thousand.cs; ip netns del thousand
#:project ../../Agent/Agent.csproj
#:property PublishAot=false
using System.Diagnostics;
using SwarmOrleans.Agent.Networks;
using SwarmOrleans.Contracts;

const int Tasks = 1000, Nodes = 10, AtOnce = 20;
Run("ip", "link set lo up");
var directory = Directory.CreateTempSubdirectory();
await using var overlay = new OverlayNetworking(new OverlayOptions { NodeId = "n1", Address = "127.0.0.1", StateDirectory = directory.FullName });
_ = await overlay.OfferAsync(CancellationToken.None) ?? throw new InvalidOperationException(
    "overlay networking is unavailable: it needs root, and the programs "
    + "that docs/reference/networks/networks.md names");

var service = new NetworkService { Id = "s", Name = "web", Addresses = { new NetworkAddress { NetworkId = "shop", Address = "10.1.255.200" } } };
service.Ports.Add(new PortConfig { TargetPort = 80, PublishedPort = 8080 });
Tell(AssignmentsMessage.Types.Type.Complete, [
    .. Enumerable.Range(1, Nodes).Select(n => new NetworkItem { Node = new NetworkNode { Id = $"n{n}", Number = (uint)n, Address = $"127.0.0.{n}", Port = 4789 } }),
    new NetworkItem { Service = service }, TaskItem(0)]);
await Task.Delay(3000);

var before = Cost();
for (var first = 1; first < Tasks; first += AtOnce)
{
    Tell(AssignmentsMessage.Types.Type.Incremental, [.. Enumerable.Range(first, AtOnce).Select(TaskItem)]);
    await Task.Delay(50);
}

await Task.Delay(2000);
var (own, commands) = (Cost().Own - before.Own, Cost().Commands - before.Commands);
var routes = Run("ip", $"-n {Directory.GetFiles("/run/netns", "swarm-*").Select(Path.GetFileName).First(n => Run("ip", $"-n {n} route").Contains("10.1.3.", StringComparison.Ordinal))} route").Split('\n').Count(l => l.StartsWith("10.1.", StringComparison.Ordinal));
Console.WriteLine($"{routes} routes: {own.TotalSeconds:0.00} s of CPU in the agent, {commands.TotalSeconds:0.00} s in its commands");
await overlay.RemoveAsync();
directory.Delete(recursive: true);

static NetworkItem TaskItem(int i) => new()
{
    Task = new NetworkTask { Id = $"t{i}", ServiceId = "s", NodeId = $"n{2 + (i % (Nodes - 1))}", IsOpen = true, Addresses = { new NetworkAddress { NetworkId = "shop", Address = $"10.1.{i / 250}.{2 + (i % 250)}" } } },
};

void Tell(AssignmentsMessage.Types.Type type, NetworkItem[] items)
{
    var message = new AssignmentsMessage { Type = type };
    message.Changes.AddRange(items.Select(i => new AssignmentChange { Assignment = new Assignment { NetworkItem = i } }));
    overlay.Apply(message);
}

// Of children that have ended: fields 16 and 17, in hundredths of a second.
static (TimeSpan Own, TimeSpan Commands) Cost()
{
    var words = File.ReadAllText("/proc/self/stat").Split(") ")[^1].Split(' ');
    return (Process.GetCurrentProcess().TotalProcessorTime, TimeSpan.FromMilliseconds(10 * (long.Parse(words[13]) + long.Parse(words[14]))));
}

static string Run(string program, string arguments)
{
    using var process = Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true })!;
    var output = process.StandardOutput.ReadToEnd();
    process.WaitForExit();
    return output;
}
