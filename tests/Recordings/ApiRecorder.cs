using System.Collections.Concurrent;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Recordings;

/// <summary>Stands between clients and a unix socket of the Engine API, and notes what is asked and answered.</summary>
internal sealed class ApiRecorder : IAsyncDisposable
{
    private const int LongestNote = 8 << 20;

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    private readonly ConcurrentQueue<Exchange> _exchanges = new();
    private readonly HttpClient _engine;
    private readonly WebApplication _app;
    private int _underWay;

    private ApiRecorder(string socket, string engine)
    {
        _engine = new HttpClient(UnixSocketHandler.To(engine)) { BaseAddress = new Uri("http://engine"), Timeout = Timeout.InfiniteTimeSpan };
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
        {
            kestrel.Limits.MaxRequestBodySize = null;
            kestrel.ListenUnixSocket(socket, o => o.Protocols = HttpProtocols.Http1);
        });
        _app = builder.Build();
        _app.Run(PassAsync);
    }

    public static async Task<ApiRecorder> StartAsync(string socket, string engine)
    {
        var recorder = new ApiRecorder(socket, engine);
        await recorder._app.StartAsync();
        return recorder;
    }

    /// <summary>What was exchanged since it was asked last. A client that has gone may have left an answer half read.</summary>
    public async Task<IReadOnlyList<Exchange>> TakeAsync()
    {
        var began = TimeProvider.System.GetTimestamp();
        while (Volatile.Read(ref _underWay) > 0 && TimeProvider.System.GetElapsedTime(began) < WaitTimeout)
        {
            await Task.Delay(Pause);
        }

        var taken = new List<Exchange>();
        while (_exchanges.TryDequeue(out var exchange))
        {
            taken.Add(exchange);
        }

        return taken;
    }

    public async ValueTask DisposeAsync()
    {
        using var atOnce = new CancellationTokenSource(TimeSpan.Zero);
        await _app.StopAsync(atOnce.Token);
        await _app.DisposeAsync();
        _engine.Dispose();
    }

    private async Task PassAsync(HttpContext context)
    {
        var target = context.Features.Get<IHttpRequestFeature>()!.RawTarget;
        using var request = new HttpRequestMessage(new HttpMethod(context.Request.Method), new Uri(target, UriKind.Relative));
        if (context.Request.ContentLength > 0 || context.Request.Headers.TransferEncoding.Count > 0)
        {
            request.Content = new StreamContent(context.Request.Body);
        }

        foreach (var (name, value) in context.Request.Headers.Where(h => h.Key is not ("Transfer-Encoding" or "Connection")))
        {
            if (!request.Headers.TryAddWithoutValidation(name, (IEnumerable<string?>)value))
            {
                request.Content?.Headers.TryAddWithoutValidation(name, (IEnumerable<string?>)value);
            }
        }

        var note = new StringBuilder();
        var status = 0;
        Interlocked.Increment(ref _underWay);
        try
        {
            using var response = await _engine.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, context.RequestAborted);
            status = context.Response.StatusCode = (int)response.StatusCode;
            foreach (var (name, value) in response.Headers.Concat(response.Content.Headers).Where(h => h.Key != "Transfer-Encoding"))
            {
                context.Response.Headers[name] = value.ToArray();
            }

            await PassBodyAsync(context, response, note);
        }
        catch (Exception e) when (e is OperationCanceledException or HttpRequestException or IOException)
        {
            context.Abort();
        }
        finally
        {
            _exchanges.Enqueue(new Exchange(context.Request.Method, target, status, note.ToString()));
            Interlocked.Decrement(ref _underWay);
        }
    }

    private static async Task PassBodyAsync(HttpContext context, HttpResponseMessage response, StringBuilder note)
    {
        await context.Response.StartAsync(context.RequestAborted);
        await context.Response.Body.FlushAsync(context.RequestAborted);
        await using var body = await response.Content.ReadAsStreamAsync(context.RequestAborted);
        var buffer = new byte[64 << 10];
        while (await body.ReadAsync(buffer, context.RequestAborted) is > 0 and var length)
        {
            if (note.Length < LongestNote)
            {
                note.Append(Encoding.UTF8.GetString(buffer, 0, length));
            }

            await context.Response.Body.WriteAsync(buffer.AsMemory(0, length), context.RequestAborted);
            await context.Response.Body.FlushAsync(context.RequestAborted);
        }
    }
}
