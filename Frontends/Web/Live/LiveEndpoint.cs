using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using SwarmOrleans.Control;
using SwarmOrleans.Store;
using SwarmOrleans.Web.Access;
using SwarmOrleans.Web.Pages;

namespace SwarmOrleans.Web.Live;

/// <summary>Sends an open page what has changed in it, over a WebSocket, for as long as its visitor's token is valid.</summary>
internal sealed class LiveEndpoint(LivePages pages, Sessions sessions, ISwarmStore store, TimeProvider time)
{
    public void Map(IEndpointRouteBuilder routes) => routes.For(Operation.Read).MapGet("/live/{**path}", context =>
    {
        var visitor = Gate.VisitorOf(context);
        var request = new PageRequest("/" + context.Request.RouteValues["path"], context.Request.QueryString.ToString(), visitor.IsOperator);
        return LiveSocket.ServeAsync(context, (socket, cancellationToken) => SendAsync(socket, request, visitor, cancellationToken));
    });

    private async Task SendAsync(LiveSocket socket, PageRequest request, Visitor visitor, CancellationToken cancellationToken)
    {
        using var reader = pages.Open(request);
        var (sent, renewAt) = ("", DateTimeOffset.MinValue);
        while (await reader.Woken.WaitToReadAsync(cancellationToken))
        {
            reader.Woken.TryRead(out _);
            if (sessions.Find(visitor.Ticket, Sessions.Use.Session) is not { } now || now.IsOperator != visitor.IsOperator)
            {
                await socket.WriteAsync(new Message { End = true }, cancellationToken);
                return;
            }

            var message = new Message();
            if (time.GetUtcNow() >= renewAt)
            {
                renewAt = time.GetUtcNow() + Sessions.Renewal;
                (message.Ticket, message.Managers) = (sessions.Issue(visitor.Token.Id, Sessions.Use.Crossing), Addresses.OfManagers(store.Current));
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

    private sealed class Message
    {
        /// <summary>What has changed in the page's text; null for nothing.</summary>
        public Splice? Page { get; set; }

        /// <summary>What the page shows another manager when this one is gone.</summary>
        public string? Ticket { get; set; }

        public IReadOnlyList<string>? Managers { get; set; }

        /// <summary>The visitor has to log in again.</summary>
        public bool? End { get; set; }
    }
}
