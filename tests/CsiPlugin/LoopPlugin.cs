using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;

namespace SwarmOrleans.CsiPlugin;

/// <summary>A CSI plugin for tests. Volumes are image files in a pool that all nodes share, and calls that the specification forbids are rejected.</summary>
internal sealed record LoopPlugin(string NodeId, Pool Pool, IDisks Disks)
{
    public bool HasController { get; init; } = true;

    public bool Attaches { get; init; } = true;

    public bool Stages { get; init; } = true;

    /// <summary>Docker leaves it to a managed plugin to create the staging and publishing directories.</summary>
    public bool IsManaged { get; init; }

    public static async Task<int> Main(string[] args)
    {
        if (args is not [var socket, var pool, var nodeId, .. var flags] || flags.Except(["--managed", "--no-staging"]).Any())
        {
            await Console.Error.WriteLineAsync("usage: csi-loop SOCKET POOL NODE-ID [--managed] [--no-staging]");
            return 2;
        }

        var plugin = new LoopPlugin(nodeId, new Pool(pool), new LoopDisks()) { IsManaged = flags.Contains("--managed"), Stages = !flags.Contains("--no-staging") };
        await plugin.Build(socket).RunAsync();
        return 0;
    }

    public WebApplication Build(string socket)
    {
        File.Delete(socket);
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.ListenUnixSocket(socket, o => o.Protocols = HttpProtocols.Http2));
        builder.Services.AddSingleton(this).AddGrpc(o => o.EnableDetailedErrors = true);
        var app = builder.Build();
        app.MapGrpcService<IdentityService>();
        app.MapGrpcService<NodeService>();
        if (HasController)
        {
            app.MapGrpcService<ControllerService>();
        }

        return app;
    }
}
