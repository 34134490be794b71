using Grpc.Net.Client;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Store;
using SwarmOrleans.Web;

namespace SwarmOrleans.Daemon.Consoles;

/// <summary>Serves the web console at one address.</summary>
internal sealed partial class ConsoleHost : IAsyncDisposable
{
    private readonly GrpcChannel _manager;
    private readonly WebApplication _app;

    private ConsoleHost(GrpcChannel manager, WebApplication app) => (_manager, _app) = (manager, app);

    /// <summary>Starts it. Only then is the console's code loaded.</summary>
    /// <exception cref="IOException">The port is in use.</exception>
    public static async Task<ConsoleHost> StartAsync(
        NodeOptions options,
        WebConsoleOptions console,
        ISwarmStore store,
        Func<Orleans.IClusterClient?> grains,
        ILoggerFactory loggers,
        CancellationToken cancellationToken)
    {
        var manager = UnixSocketChannel.Open(options.ControlSocket);
        var host = new ConsoleHost(manager, Web.WebConsole.Build(console, store, manager.CreateCallInvoker(), grains, TimeProvider.System, loggers));
        try
        {
            await host._app.StartAsync(cancellationToken);
            var address = console.AddressFor(options.Hostname, options.AdvertiseRemoteApi.Address);
            LogServing(loggers.CreateLogger<ConsoleHost>(), address);
            return host;
        }
        catch
        {
            await host.DisposeAsync();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        // Open pages would stay for ever; they turn to another manager.
        using var atOnce = new CancellationTokenSource(TimeSpan.Zero);
        await _app.StopAsync(atOnce.Token);
        await _app.DisposeAsync();
        _manager.Dispose();
    }

    [LoggerMessage(7200, LogLevel.Information, "the web console is listening at {Address}; create a login token with swarmctl access create")]
    private static partial void LogServing(ILogger logger, string address);
}
