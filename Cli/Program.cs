using SwarmOrleans.Cli;

return await SwarmctlCommand.Create(Console.Out, Console.Error).In(TerminalInfo.OfProcess()).RunAsync(args);
