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
using SwarmOrleans.Web.Tasks;

namespace SwarmOrleans.Web.Live;

/// <summary>Streams task logs over a WebSocket, with backpressure, while the user's session is valid.</summary>
internal sealed class LogEndpoint(SwarmClients swarm, Sessions sessions, ISwarmStore store, SwarmChanges changes, TimeProvider time)
{
    // Of each task, from the end of its log; -n-1 says it in the protocol.
    private const int Lines = 100;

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
            await SendAsync(socket, select((string)context.Request.RouteValues["id"]!), ending.Token);
        }
        catch (RpcException e) when (!ending.IsCancellationRequested)
        {
            await socket.WriteAsync(new[] { new Line("", "", e.Status.Detail, true) }, cancellationToken);
        }
        finally
        {
            await ending.CancelAsync();
            await refused;
        }
    });

    private async Task SendAsync(LiveSocket socket, LogSelector selector, CancellationToken cancellationToken)
    {
        var request = new SubscribeLogsRequest { Selector = selector, Options = new LogSubscriptionOptions { Follow = true, Tail = -Lines - 1 } };
        using var call = swarm.Logs.SubscribeLogs(request, cancellationToken: cancellationToken);
        await foreach (var batch in call.ResponseStream.ReadAllAsync(cancellationToken))
        {
            var view = store.Current;
            await socket.WriteAsync(batch.Messages.Select(m => LineOf(m, view)), cancellationToken);
        }
    }

    private static Line LineOf(LogMessage message, StoreView view) => new(
        view.Find<SwarmTask>(message.Context.TaskId) is { } task ? TaskRow.NameOf(task, view) : message.Context.TaskId,
        message.Timestamp?.ToDateTime().ToString("HH:mm:ss", System.Globalization.CultureInfo.InvariantCulture) ?? "",
        message.Data.ToStringUtf8().TrimEnd('\n', '\r'),
        message.Stream == LogStream.Stderr);

    private async Task WaitForRefusalAsync(ConsoleUser user, CancellationTokenSource ending)
    {
        for (var seen = changes.Count; !ending.IsCancellationRequested && sessions.Find(user.SessionToken, Sessions.Use.Session) is not null; seen = changes.Count)
        {
            await Task.Delay(Pause, time, ending.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await ((Task)changes.AfterAsync(seen).WithinAsync(LivePages.Beat, time, ending.Token)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await ending.CancelAsync();
    }

    private sealed record Line(string Task, string At, string Text, bool IsError);
}
