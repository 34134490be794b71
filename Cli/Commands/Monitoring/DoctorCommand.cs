using System.CommandLine;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Monitoring;

/// <summary><c>swarmctl doctor</c>.</summary>
internal static class DoctorCommand
{
    public static Command Create(GlobalOptions globals)
    {
        var command = new Command("doctor", "Check ports, MTU, DNS, clocks, disks, engines, certificates and versions on all nodes, and add the problems that status shows. Nodes have ten seconds to respond. Exits with status 1 if it finds a problem");
        var failures = new Option<bool>("--failures")
        {
            Description = "instead, show what the death of each machine would cost, and what prevents that",
        };
        command.Add(failures);
        command.SetAction(async (result, cancellationToken) =>
        {
            if (result.GetValue(failures))
            {
                await FailureReport.WriteAsync(globals, result, cancellationToken);
                return 0;
            }

            var client = new Doctor.DoctorClient(globals.Connect(result));
            var diagnosis = await client.DiagnoseAsync(new DiagnoseRequest(), cancellationToken: cancellationToken);
            if (globals.IsJson(result))
            {
                globals.WriteJson(diagnosis);
            }
            else
            {
                DoctorReport.Write(diagnosis, globals.Output);
            }

            return diagnosis.Findings.Count > 0 ? 1 : 0;
        });
        return command;
    }
}
