using System.Net.WebSockets;
using System.Text.Json;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control;
using SwarmOrleans.Store;
using SwarmOrleans.Web.Access;
using SwarmOrleans.Web.TaskLogs;

namespace SwarmOrleans.Web.Live;

/// <summary>
/// Streams task logs over a WebSocket, with backpressure, while the user's session is valid. The browser sorts them.
/// </summary>
internal sealed class LogEndpoint(SwarmClients swarm, Sessions sessions, ISwarmStore store, SwarmChanges changes, TimeProvider time)
{
    // Of each task, from the end of its log.
    private const int Lines = 100;

    // Bounds the browser's memory. A download has whole lines.
    private const int MaxLineLength = 4000;

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    public void Map(IEndpointRouteBuilder routes)
    {
        routes.For(Operation.ReadStack).MapGet("/log/services/{id}", context => ServeAsync(context, id => new LogSelector { ServiceIds = { id } }));
        routes.For(Operation.ReadStack).MapGet("/log/tasks/{id}", context => ServeAsync(context, id => new LogSelector { TaskIds = { id } }));
    }

    private Task ServeAsync(HttpContext context, Func<string, LogSelector> select) => LiveSocket.ServeAsync(context, async (socket, cancellationToken) =>
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var refused = WaitForRefusalAsync(AuthenticationMiddleware.UserOf(context), ending);
        try
        {
            var selector = select((string)context.Request.RouteValues["id"]!);
            await SendAsync(socket, selector, context.Request.Query["q"].ToString(), ending.Token);
        }
        catch (RpcException e) when (!ending.IsCancellationRequested)
        {
            await socket.WriteAsync(new[] { new LogLine("", "", e.Status.Detail, true) }, cancellationToken);
        }
        finally
        {
            await ending.CancelAsync();
            await refused;
        }
    });

    private async Task SendAsync(
        LiveSocket socket, LogSelector selector, string term, CancellationToken cancellationToken)
    {
        var tail = LogLine.Tail(term.Length > 0 ? LogLine.Depth : Lines);
        var options = new LogSubscriptionOptions { Follow = true, Tail = tail };
        var request = new SubscribeLogsRequest { Selector = selector, Options = options };
        using var call = swarm.Logs.SubscribeLogs(request, cancellationToken: cancellationToken);
        await foreach (var batch in call.ResponseStream.ReadAllAsync(cancellationToken))
        {
            var view = store.Current;
            var lines = batch.Messages.Select(message => LogLine.Of(message, view, time.GetUtcNow()));
            var matches = lines.Where(line => line.Has(term)).Select(Shortened).ToList();
            if (matches.Count > 0)
            {
                await socket.WriteAsync(matches, cancellationToken);
            }
        }
    }

    private static LogLine Shortened(LogLine line)
    {
        if (line.Text.Length <= MaxLineLength)
        {
            return line;
        }

        var length = char.IsHighSurrogate(line.Text[MaxLineLength - 1]) ? MaxLineLength - 1 : MaxLineLength;
        return line with { Text = $"{line.Text[..length]}…" };
    }

    private async Task WaitForRefusalAsync(ConsoleUser user, CancellationTokenSource ending)
    {
        for (var seen = changes.Count; !ending.IsCancellationRequested && sessions.Find(user.SessionToken, Sessions.Use.Session) is not null; seen = changes.Count)
        {
            await Task.Delay(Pause, time, ending.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await ((Task)changes.AfterAsync(seen).WithinAsync(LivePages.Beat, time, ending.Token)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await ending.CancelAsync();
    }
}
