using SwarmOrleans.Cli;
using SwarmOrleans.Cli.Platform;

RawTerminal.EnableEscapeSequences();
return await SwarmctlCommand.Create(Console.Out, Console.Error).In(TerminalInfo.OfProcess()).RunAsync(args);
