using BenchmarkDotNet.Running;
using SwarmOrleans.Benchmarks.Micro.OrchestrationFigures;
using SwarmOrleans.Benchmarks.Micro.OverlayFigures;
using SwarmOrleans.Benchmarks.Micro.StoreFigures;

// --quick, --reconcile and --overlay print rough figures in about a minute.
// Anything else goes to BenchmarkDotNet (--filter '*').
if (args is ["--quick", ..])
{
    await QuickFigures.RunAsync(args.Length > 1 ? int.Parse(args[1], System.Globalization.CultureInfo.InvariantCulture) : 100_000);
    return;
}

if (args is ["--reconcile", ..])
{
    ReconcileFigures.Run(args.Length > 1 ? int.Parse(args[1], System.Globalization.CultureInfo.InvariantCulture) : 100_000);
    return;
}

if (args is ["--overlay"])
{
    ChangeFigures.Run();
    return;
}

// As root: unshare --net --mount sh -c 'mount -t tmpfs none /run && ip link set lo up && Micro --overlay-kernel'
if (args is ["--overlay-kernel"])
{
    await KernelFigures.RunAsync(changes: 100, 100, 1_000, 10_000);
    return;
}

// In the same way.
if (args is ["--overlay-probes"])
{
    await ProbeFigures.RunAsync();
    return;
}

BenchmarkSwitcher.FromAssembly(typeof(Program).Assembly).Run(args);
