using System.CommandLine;
using SwarmOrleans.Lab;
using SwarmOrleans.Lab.Commands;
using SwarmOrleans.Lab.Engines;
using SwarmOrleans.Lab.Hosts;

var name = new Option<string>("--name")
{
    Description = "name of the lab, to run several",
    DefaultValueFactory = _ => "default",
    Recursive = true,
};
var hosts = new Option<int>("--hosts") { Description = "number of hosts", DefaultValueFactory = _ => 3 };
var managers = new Option<int>("--managers")
{
    Description = "number of managers among them; 0 for engines without a swarm",
    DefaultValueFactory = _ => 1,
};
var noEngines = new Option<bool>("--no-engines") { Description = "start no engine; tasks are processes" };
var disk = new Option<int>("--disk") { Description = "give each host a file system of this many MiB" };
var cores = new Option<double>("--cores") { Description = "limit each host's CPU, as in 0.25" };
var memory = new Option<int>("--memory") { Description = "limit each host's memory to this many MiB" };
var uplinks = new Option<Uplink[]>("--uplinks")
{
    Description = "how h0, h1 and so on are connected; Flat for the rest",
    AllowMultipleArgumentsPerToken = true,
};
var mtu = new Option<int>("--mtu") { Description = "MTU of every interface", DefaultValueFactory = _ => 1500 };
var routerMtu = new Option<int?>("--router-mtu") { Description = "smaller MTU of the paths through NAT routers" };
var addressDelay = new Option<int>("--address-delay")
{
    Description = "seconds for which a host has no address after \"power on\"",
};
var postgres = new Option<bool>("--postgres") { Description = "import the image postgres besides tiny" };
var swarmd = new Option<FileInfo>("--swarmd") { Description = "another build of swarmd" }.AcceptExistingOnly();
var flags = new Option<string[]>("--swarmd-flag") { Description = "flag for swarmd, --FLAG=VALUE (repeatable)" };
var foreground = new Option<bool>("--foreground") { Description = "keep running, and remove the lab at Ctrl-C" };
var bare = new Option<bool>("--bare")
{
    Description = "start nothing on the hosts, and share this machine's process ids with them; for scripts",
};
var until = new Option<int?>("--until-exit") { Description = "remove the lab when the process with this id exits" };
var state = new Argument<string>("STATE").AcceptOnlyFromAmong("on", "off");
var host = new Argument<string>("HOST") { Description = "h0, h1 and so on, or client" };
var command = new Argument<string[]>("COMMAND") { Description = "program and arguments, after --; bash by default" };
var logHost = new Argument<string?>("HOST") { Description = "all hosts by default", Arity = ArgumentArity.ZeroOrOne };

var up = new Command("up", "Start hosts with an engine each, a swarm on them, and a client")
{
    hosts, managers, noEngines, disk, cores, memory, postgres, swarmd, flags, foreground, bare, until,
    uplinks, mtu, routerMtu, addressDelay,
};
up.SetAction((result, cancellationToken) =>
{
    var options = new LabOptions
    {
        Name = result.GetValue(name),
        Hosts = result.GetValue(hosts),
        Managers = result.GetValue(managers),
        DiskMegabytes = result.GetValue(disk),
        Cores = result.GetValue(cores),
        MemoryMegabytes = result.GetValue(memory),
        Uplinks = result.GetValue(uplinks) ?? [],
        Mtu = result.GetValue(mtu),
        RouterMtu = result.GetValue(routerMtu),
        AddressDelay = TimeSpan.FromSeconds(result.GetValue(addressDelay)),
        IsBare = result.GetValue(bare),
        Engines = !result.GetValue(noEngines),
        ClientEngine = !result.GetValue(noEngines),
        Images = result.GetValue(postgres) ? [LabImage.Tiny, LabImage.Postgres] : [LabImage.Tiny],
        Swarmd = result.GetValue(swarmd)?.FullName ?? BuiltPrograms.Swarmd,
        SwarmdFlags = result.GetValue(flags) ?? [],
    };
    return result.GetValue(foreground)
        ? UpCommand.HoldAsync(options, result.GetValue(until), cancellationToken)
        : UpCommand.DetachAsync(args);
});

var exec = new Command("exec", "Run a command on a host; swarmctl and docker are on its PATH") { host, command };
exec.SetAction(result => Running(result).Exec(result.GetRequiredValue(host), result.GetValue(command) ?? []));

var power = new Command("power", "Cut a host's power, or boot it again") { state, host };
power.SetAction((result, _) =>
    Running(result).PowerAsync(result.GetRequiredValue(state), result.GetRequiredValue(host)));

var logs = new Command("logs", "Print the logs of swarmd and the engines") { logHost };
logs.SetAction(result => Running(result).PrintLogs(result.GetValue(logHost)));

var down = new Command("down", "Remove the lab; its logs stay in artifacts/lab");
down.SetAction((result, _) => Running(result).RemoveAsync());

var root = new RootCommand("Test hosts in namespaces of this machine. Needs root.")
{
    name, up, exec, power, logs, down,
};
var configuration = new InvocationConfiguration
{
    EnableDefaultExceptionHandler = false,
    ProcessTerminationTimeout = TimeSpan.FromMinutes(1),
};
try
{
    return await root.Parse(args).InvokeAsync(configuration);
}
catch (LabException e)
{
    await Console.Error.WriteLineAsync($"lab: {e.Message}");
    return 1;
}

RunningLab Running(ParseResult result) => new(result.GetRequiredValue(name));
