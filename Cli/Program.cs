using SwarmOrleans.Cli.CommandTree;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Platform;

SystemCertificates.SkipIfUnused(args);
RawTerminal.EnableEscapeSequences();
return await SwarmctlCommand.Create(Console.Out, Console.Error).In(TerminalInfo.OfProcess()).RunAsync(args);
