using System.CommandLine;
using SwarmOrleans.Cli.Commands.Nodes;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Platform;

namespace SwarmOrleans.Tests.Unit.CommandLine;

public sealed class InterruptionTests
{
    [Theory]
    [InlineData("", "what has begun goes on")]
    [InlineData("--dry-run", "nothing has changed")]
    public async Task MachineCommand_SaysWhatItLeaves(string arguments, string expected)
    {
        using var interrupt = new CancellationTokenSource();
        var globals = new GlobalOptions(TextWriter.Null, TextWriter.Null, null, () => Stream.Null);
        var command = MachineCommands.WithAction(new Command("create"), globals, async (_, run) =>
        {
            await interrupt.CancelAsync();
            run.Stopping.ThrowIfCancellationRequested();
            return 0;
        });
        globals.AddTo(command);
        var settings = new InvocationConfiguration { EnableDefaultExceptionHandler = false };

        var error = await Assert.ThrowsAsync<CommandException>(
            () => command.Parse(arguments).InvokeAsync(settings, interrupt.Token));

        Assert.Contains(expected, error.Message);
    }
}
