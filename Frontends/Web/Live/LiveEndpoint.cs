using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Store;
using SwarmOrleans.Web.Access;
using SwarmOrleans.Web.Pages;

namespace SwarmOrleans.Web.Live;

/// <summary>Pushes page updates over a WebSocket while the user's session is valid.</summary>
internal sealed class LiveEndpoint(LivePages pages, Sessions sessions, ISwarmStore store, TimeProvider time)
{
    public void Map(IEndpointRouteBuilder routes) => routes.For(Operation.ReadStack).MapGet("/live/{**path}", context =>
    {
        var user = AuthenticationMiddleware.UserOf(context);
        var request = new PageRequest("/" + context.Request.RouteValues["path"], context.Request.QueryString.ToString(), user.IsOperator, user.Stacks);
        request = request with { MayExec = user.Caller.May(Operation.Exec) };
        return LiveSocket.ServeAsync(context, (socket, cancellationToken) => SendAsync(socket, request, user, cancellationToken));
    });

    private async Task SendAsync(LiveSocket socket, PageRequest request, ConsoleUser user, CancellationToken cancellationToken)
    {
        using var reader = pages.Open(request);
        var (sent, renewAt) = ("", DateTimeOffset.MinValue);
        while (await reader.Woken.WaitToReadAsync(cancellationToken))
        {
            reader.Woken.TryRead(out _);
            if (sessions.Find(user.SessionToken, Sessions.Use.Session) is not { } now || now.IsOperator != user.IsOperator)
            {
                await socket.WriteAsync(new Message { End = true }, cancellationToken);
                return;
            }

            var message = new Message();
            if (time.GetUtcNow() >= renewAt)
            {
                renewAt = time.GetUtcNow() + Sessions.Renewal;
                (message.Ticket, message.Managers) = (sessions.Issue(user.Token.Id, Sessions.Use.Failover), Addresses.OfManagers(store.Current));
            }

            var html = reader.Page.Html;
            if (!ReferenceEquals(html, sent))
            {
                message.Page = Splice.Between(sent, html);
                sent = html;
            }

            await socket.WriteAsync(message, cancellationToken);
        }
    }

    internal sealed class Message
    {
        /// <summary>The change to the page's HTML; null if unchanged.</summary>
        public Splice? Page { get; set; }

        /// <summary>The token for failover to another manager.</summary>
        public string? Ticket { get; set; }

        public IReadOnlyList<string>? Managers { get; set; }

        /// <summary>The session has expired.</summary>
        public bool? End { get; set; }
    }
}
