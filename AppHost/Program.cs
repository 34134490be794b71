using System.CommandLine;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using SwarmOrleans.AppHost;

// Signals are the application's. By itself the parser would end the process two seconds after one, while nodes still stop their tasks.
return await AppHostCommand.Create(RunAsync).Parse(args).InvokeAsync(new InvocationConfiguration { ProcessTerminationTimeout = null });

static async Task<int> RunAsync(AppHostOptions options, CancellationToken cancellationToken)
{
    await StartReport.WriteUsedPortAsync(options);
    DashboardAddress.Prepare();
    var builder = DistributedApplication.CreateBuilder(new DistributedApplicationOptions { DashboardApplicationName = "SwarmOrleans" });
    builder.Configuration["Logging:LogLevel:Default"] ??= "Warning";
    builder.Configuration["Logging:LogLevel:Microsoft.AspNetCore.DataProtection"] ??= "Error";

    // What keeps the application from starting is written below.
    builder.Configuration["Logging:LogLevel:Microsoft.Extensions.Hosting.Internal.Host"] ??= "None";

    if (Launcher.Id is { } launcher)
    {
        // Aspire ends the application when that process has ended.
        builder.Configuration["ASPIRE_CLI_PID"] ??= launcher;
    }

    var swarm = builder.AddSwarm("swarm", options.Managers, options.Workers, options.Port).WithExecutor(options.Executor);
    if (options.StateDirectory is { } directory)
    {
        swarm.WithStateDirectory(Path.GetFullPath(directory));
    }

    if (options.Restart)
    {
        swarm.WithNodeRestart();
    }

    builder.Services.AddSingleton(services => ActivatorUtilities.CreateInstance<StartReport>(services, swarm.Resource, options));

    // It starts before Aspire's orchestrator, which waits for join tokens that a failed first manager never gives.
    builder.Services.Insert(0, ServiceDescriptor.Singleton<IHostedService>(s => s.GetRequiredService<StartReport>()));
    await using var application = builder.Build();
    var report = application.Services.GetRequiredService<StartReport>();
    try
    {
        await application.RunAsync(cancellationToken);
        return report.HasFailed ? 1 : 0;
    }
    catch (OperationCanceledException)
    {
        // Asked to end while starting.
        return report.HasFailed ? 1 : 0;
    }
    catch (DistributedApplicationException e)
    {
        await Console.Error.WriteLineAsync(e.Message);
        return 1;
    }
}
