using System.Net.Security;
using System.Security.Authentication;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using SwarmOrleans.Proxy.Authenticating;
using SwarmOrleans.Proxy.Balancers;
using Yarp.ReverseProxy.Forwarder;

namespace SwarmOrleans.Proxy;

/// <summary>Kestrel in front of the request handler.</summary>
internal static class ProxyServer
{
    public static WebApplication Create(ProxyState state, Listeners listeners, TimeProvider time)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions { ContentRootPath = "/" });
        var balancers = new ProxyHeaderReader(state, time);
        var certificates = new CertificateChoice(state, time);
        builder.Services.AddSingleton(_ => new PasswordChecks(time));
        builder.Services.AddHttpForwarder()
            .Configure<HostOptions>(o => o.ShutdownTimeout = ProxyLimits.ReplacedTimeout);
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
            kestrel.RequestHeaderEncodingSelector = name => name == ":path" ? PathEncoding.Instance : Encoding.Latin1;
            kestrel.ResponseHeaderEncodingSelector = _ => Encoding.Latin1;

            // The host of an absolute target wins, as RFC 9112 says.
            kestrel.AllowHostHeaderOverride = true;
            ProxyLimits.ApplyTo(kestrel.Limits);
            kestrel.Listen(listeners.Http.LocalEndPoint!, options =>
            {
                options.Protocols = HttpProtocols.Http1;
                options.Use(listeners.CountAsync);
                options.Use(balancers.UseAsync);
                options.Use(RequestLineReader.UseAsync);
            });
            kestrel.Listen(listeners.Https.LocalEndPoint!, options =>
            {
                options.Use(listeners.CountAsync);
                options.Use(balancers.UseAsync);
                options.Use(HandshakeReader.BeginAsync);
                options.UseHttps(new TlsHandshakeCallbackOptions
                {
                    HandshakeTimeout = ProxyLimits.HeaderTimeout,
                    OnConnection = tls => ValueTask.FromResult(TlsOptionsOf(certificates, tls)),
                });
                options.Use(HandshakeReader.EndAsync);
                options.Use(RequestLineReader.UseAsync);
            });
        });
        var app = builder.Build();
        var forwarder = new Forwarder(app.Services.GetRequiredService<IHttpForwarder>(), time);
        var passwords = new BasicAuthentication(app.Services.GetRequiredService<PasswordChecks>());
        app.Run(new RequestHandler(state, forwarder, passwords, Random.Shared, time).HandleAsync);
        return app;
    }

    private static SslServerAuthenticationOptions TlsOptionsOf(
        CertificateChoice certificates, TlsHandshakeCallbackContext tls)
    {
        if (certificates.For(tls.ClientHelloInfo.ServerName) is not { } certificate)
        {
            throw new AuthenticationException("no certificate for this server name");
        }

        var options = new SslServerAuthenticationOptions { ServerCertificateContext = certificate };
        if (tls.Connection.Features.Get<HandshakeReader>()!.IsGnuTls)
        {
            // With libcurl 7.88 it corrupts HTTP/2 uploads; see docs/reference/routes/route-traffic.md.
            options.ApplicationProtocols = [SslApplicationProtocol.Http11, SslApplicationProtocol.Http2];
        }

        return options;
    }
}
