using System.CommandLine;
using SwarmOrleans.Lab;
using SwarmOrleans.Lab.Commands;
using SwarmOrleans.Lab.Engines;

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
var disk = new Option<int>("--disk") { Description = "give each host a file system of this many MiB" };
var postgres = new Option<bool>("--postgres") { Description = "import the image postgres besides tiny" };
var swarmd = new Option<FileInfo>("--swarmd") { Description = "another build of swarmd" }.AcceptExistingOnly();
var flags = new Option<string[]>("--swarmd-flag") { Description = "flag for swarmd, --FLAG=VALUE (repeatable)" };
var foreground = new Option<bool>("--foreground") { Description = "keep running, and remove the lab at Ctrl-C" };
var host = new Argument<string>("HOST") { Description = "h0, h1 and so on, or client" };
var command = new Argument<string[]>("COMMAND") { Description = "program and arguments, after --; bash by default" };
var logHost = new Argument<string?>("HOST") { Description = "all hosts by default", Arity = ArgumentArity.ZeroOrOne };

var up = new Command("up", "Start hosts with an engine each, a swarm on them, and a client")
{
    hosts, managers, disk, postgres, swarmd, flags, foreground,
};
up.SetAction((result, cancellationToken) =>
{
    var options = new LabOptions
    {
        Name = result.GetValue(name),
        Hosts = result.GetValue(hosts),
        Managers = result.GetValue(managers),
        DiskMegabytes = result.GetValue(disk),
        ClientEngine = true,
        Images = result.GetValue(postgres) ? [LabImage.Tiny, LabImage.Postgres] : [LabImage.Tiny],
        Swarmd = result.GetValue(swarmd)?.FullName ?? BuiltPrograms.Swarmd,
        SwarmdFlags = result.GetValue(flags) ?? [],
    };
    return result.GetValue(foreground) ? UpCommand.HoldAsync(options, cancellationToken) : UpCommand.DetachAsync(args);
});

var exec = new Command("exec", "Run a command on a host; swarmctl and docker are on its PATH") { host, command };
exec.SetAction(result => Running(result).Exec(result.GetRequiredValue(host), result.GetValue(command) ?? []));

var logs = new Command("logs", "Print the logs of swarmd and the engines") { logHost };
logs.SetAction(result => Running(result).PrintLogs(result.GetValue(logHost)));

var down = new Command("down", "Remove the lab; its logs stay in artifacts/lab");
down.SetAction((result, _) => Running(result).RemoveAsync());

var root = new RootCommand("Test hosts in namespaces of this machine. Needs root.") { name, up, exec, logs, down };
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
