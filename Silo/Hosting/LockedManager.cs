using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Contracts;
using SwarmOrleans.Security;

namespace SwarmOrleans.Silo.Hosting;

/// <summary>A manager that was started without its unlock key: it answers on its control socket only, and only that it is locked, until it is opened.</summary>
public sealed partial class LockedManager : Locking.LockingBase
{
    private readonly StateDirectory _state;
    private readonly ILogger _logger;
    private readonly TaskCompletionSource _opened = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private LockedManager(StateDirectory state, ILogger logger) => (_state, _logger) = (state, logger);

    /// <summary>Returns when the node's keys are open: at once if they are not sealed.</summary>
    /// <param name="state">The node's state.</param>
    /// <param name="key">The unlock key that was given at the start; null for none.</param>
    /// <param name="controlSocket">Where another one can be given.</param>
    /// <param name="loggers">Log.</param>
    /// <param name="cancellationToken">Gives up.</param>
    public static async Task OpenAsync(
        StateDirectory state, UnlockKey? key, string controlSocket, ILoggerFactory loggers, CancellationToken cancellationToken)
    {
        if (!state.IsLocked)
        {
            return;
        }

        var locked = new LockedManager(state, loggers.CreateLogger<LockedManager>());
        if (key is not null && locked.TryOpen(key))
        {
            return;
        }

        locked.LogLocked(new NodeLockedException().Message);
        await using var api = locked.Build(controlSocket, loggers);
        await ManagerApi.StartAsync(api, controlSocket, cancellationToken);
        await locked._opened.Task.WaitAsync(cancellationToken);
        await api.StopAsync(cancellationToken);
        locked.LogOpened();
    }

    /// <inheritdoc />
    public override Task<UnlockResponse> Unlock(UnlockRequest request, ServerCallContext context)
    {
        try
        {
            if (!TryOpen(UnlockKey.Parse(request.UnlockKey)))
            {
                throw new RpcException(new Status(StatusCode.InvalidArgument, "invalid unlock key: it belongs to another cluster, or was rotated while this manager was down"));
            }
        }
        catch (FormatException e)
        {
            throw new RpcException(new Status(StatusCode.InvalidArgument, e.Message));
        }

        _opened.TrySetResult();
        return Task.FromResult(new UnlockResponse());
    }

    private bool TryOpen(UnlockKey key)
    {
        try
        {
            _state.Unlock(key);
            return true;
        }
        catch (NodeLockedException)
        {
            return false;
        }
    }

    private WebApplication Build(string controlSocket, ILoggerFactory loggers)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.AddSingleton(loggers);
        builder.WebHost.UseKestrelCore();
        builder.WebHost.ConfigureKestrel(k => k.ListenUnixSocket(controlSocket, o => o.Protocols = HttpProtocols.Http2));
        builder.Services.AddRouting();
        builder.Services.AddSingleton(this);
        builder.Services.AddGrpc(o => o.IgnoreUnknownServices = true);
        var app = builder.Build();
        app.UseRouting();
        app.MapGrpcService<LockedManager>();
        app.MapFallback(Refuse);
        return app;
    }

    // Whatever was called, the answer has the form of gRPC's.
    private static Task Refuse(HttpContext context)
    {
        context.Response.ContentType = "application/grpc";
        context.Response.Headers["grpc-status"] = ((int)StatusCode.FailedPrecondition).ToString(System.Globalization.CultureInfo.InvariantCulture);
        context.Response.Headers["grpc-message"] = new NodeLockedException().Message;
        return Task.CompletedTask;
    }

    [LoggerMessage(5080, LogLevel.Warning, "{Reason}: run swarmctl cluster unlock")]
    private partial void LogLocked(string reason);

    [LoggerMessage(5081, LogLevel.Information, "node is unlocked")]
    private partial void LogOpened();
}
