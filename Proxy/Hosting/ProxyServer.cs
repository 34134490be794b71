using System.Net.Security;
using System.Security.Authentication;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Yarp.ReverseProxy.Forwarder;

namespace SwarmOrleans.Proxy;

/// <summary>Kestrel in front of YARP's forwarder.</summary>
internal static class ProxyServer
{
    public static WebApplication Create(ProxyState state, Listeners listeners, TimeProvider time)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions { ContentRootPath = "/" });
        builder.Services.AddHttpForwarder().Configure<HostOptions>(o => o.ShutdownTimeout = ProxyLimits.ShutdownTimeout);
        builder.WebHost.UseKestrelCore().UseSockets(sockets =>
        {
            (sockets.MaxReadBufferSize, sockets.Backlog) = (ProxyLimits.BufferBytes, Listeners.Backlog);

            // Nothing on a request's path blocks, so it needs no switch between threads.
            sockets.UnsafePreferInlineScheduling = true;
            sockets.CreateBoundListenSocket = endpoint => endpoint.Equals(listeners.Http.LocalEndPoint) ? listeners.Http : listeners.Https;
        }).ConfigureKestrel(kestrel =>
        {
            kestrel.AddServerHeader = false;

            // Latin-1 passes every byte of a header unchanged.
            kestrel.RequestHeaderEncodingSelector = kestrel.ResponseHeaderEncodingSelector = _ => Encoding.Latin1;
            ProxyLimits.ApplyTo(kestrel.Limits);
            kestrel.Listen(listeners.Http.LocalEndPoint!, o => o.Protocols = HttpProtocols.Http1);
            kestrel.Listen(listeners.Https.LocalEndPoint!, o => o.UseHttps(new TlsHandshakeCallbackOptions
            {
                HandshakeTimeout = ProxyLimits.HeaderTimeout,
                OnConnection = context => ValueTask.FromResult(TlsOptionsOf(state, context.ClientHelloInfo.ServerName)),
            }));
        });
        var app = builder.Build();
        app.Run(new RequestHandler(state, app.Services.GetRequiredService<IHttpForwarder>(), time).HandleAsync);
        return app;
    }

    private static SslServerAuthenticationOptions TlsOptionsOf(ProxyState state, string serverName) => new()
    {
        ServerCertificateContext = state.Certificates.Find(serverName) ?? throw new AuthenticationException("no certificate for this server name"),
    };
}
