using System.Net.WebSockets;
using System.Text.Json;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Store;
using SwarmOrleans.Web.Access;
using SwarmOrleans.Web.History;
using SwarmOrleans.Web.TaskLogs;

namespace SwarmOrleans.Web.Live;

/// <summary>
/// Streams task logs over a WebSocket, with backpressure, while the user's session is valid. The browser sorts them.
/// </summary>
internal sealed class LogEndpoint(SwarmClients swarm, Sessions sessions, ISwarmStore store, SwarmChanges changes, TimeProvider time)
{
    // Of each task, from the end of its log.
    private const int Lines = 100;

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    public void Map(IEndpointRouteBuilder routes)
    {
        foreach (var kind in LogSources.Kinds.Append("requests"))
        {
            routes.For(Operation.ReadStack).MapGet($"/log/{kind}/{{id}}", context => ServeAsync(context, kind));
        }
    }

    private Task ServeAsync(HttpContext context, string kind) => LiveSocket.ServeAsync(context, async (socket, cancellationToken) =>
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var refused = WaitForRefusalAsync(AuthenticationMiddleware.UserOf(context), ending);
        try
        {
            await SendAsync(socket, context, kind, ending.Token);
        }
        catch (RpcException e) when (!ending.IsCancellationRequested)
        {
            await socket.WriteAsync(new[] { LogLine.Notice(e.Status.Detail) }, cancellationToken);
        }
        finally
        {
            await ending.CancelAsync();
            await refused;
        }
    });

    private async Task SendAsync(
        LiveSocket socket, HttpContext context, string kind, CancellationToken cancellationToken)
    {
        var query = context.Request.Query;
        var range = TimeRange.Parse(context.Request.QueryString.ToString(), time.GetUtcNow());
        if (kind == "requests")
        {
            await new FailedRequestLog(swarm).SendAsync(socket, context, range, cancellationToken);
        }
        else
        {
            var request = LogSources.Of(kind, context, store.Current).Request;
            range.Limit(request);
            if (range.IsLive)
            {
                await FollowAsync(socket, request, query["q"].ToString(), cancellationToken);
                return;
            }

            var lines = await new RangeLog(swarm, store, time).ReadAsync(request, range, query, cancellationToken);
            await socket.WriteAsync(lines, cancellationToken);
        }

        // An empty notice tells the end of a range from a broken connection.
        await socket.WriteAsync(new[] { LogLine.Notice("") }, cancellationToken);
    }

    private async Task FollowAsync(
        LiveSocket socket, SubscribeLogsRequest request, string term, CancellationToken cancellationToken)
    {
        request.Options.Follow = true;
        request.Options.AcceptsWarnings = true;
        request.Options.Tail = LogLine.Tail(term.Length > 0 ? LogLine.Depth : Lines);
        using var call = swarm.Logs.SubscribeLogs(request, cancellationToken: cancellationToken);
        await foreach (var batch in call.ResponseStream.ReadAllAsync(cancellationToken))
        {
            var view = store.Current;
            var lines = batch.Messages.Where(message => message.Warning.Length == 0)
                .Select(message => LogLine.Of(message, view, time.GetUtcNow()));
            var matches = lines.Where(line => line.Has(term)).Select(line => line.Shortened()).ToList();
            var warnings = batch.Messages.Select(message => message.Warning).Where(text => text.Length > 0);
            matches.AddRange(warnings.Select(LogLine.Notice));
            if (matches.Count > 0)
            {
                await socket.WriteAsync(matches, cancellationToken);
            }
        }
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
