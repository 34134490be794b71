using System.Globalization;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using SwarmOrleans.Contracts;
using SwarmOrleans.Web.History;
using SwarmOrleans.Web.Live;

namespace SwarmOrleans.Web.TaskLogs;

/// <summary>Sends the failed requests of a service or a route from the access log, as lines.</summary>
internal sealed class FailedRequestLog(SwarmClients swarm)
{
    private const int MaxRequests = 500;

    public async Task SendAsync(
        LiveSocket socket, HttpContext context, TimeRange range, CancellationToken cancellationToken)
    {
        var path = context.Request.Query["path"].ToString();
        var filter = new AccessLogFilter
        {
            OnlyErrors = true,
            ServiceId = LogSources.IdOf(context),
            Host = context.Request.Query["host"].ToString(),
            Since = range.From,
            Until = range.IsLive ? null : range.To,
        };
        var request = new ReadAccessLogRequest { Filter = filter, Tail = MaxRequests, Follow = range.IsLive };
        var notices = new List<string> { $"At most the last {MaxRequests}, as far back as the access log reaches." };
        await socket.WriteAsync(notices.ConvertAll(LogLine.Notice), cancellationToken);
        using var call = swarm.AccessLogs.ReadAccessLog(request, cancellationToken: cancellationToken);
        await foreach (var page in call.ResponseStream.ReadAllAsync(cancellationToken))
        {
            var entries = page.Entries.Where(entry => entry.Path.StartsWith(path, StringComparison.OrdinalIgnoreCase));
            List<LogLine> lines = [.. entries.Select(LineOf), .. page.Warnings.Select(LogLine.Notice)];
            await socket.WriteAsync(lines, cancellationToken);
        }
    }

    private static LogLine LineOf(AccessLogEntry entry)
    {
        var milliseconds = (long)entry.Duration.ToTimeSpan().TotalMilliseconds;
        var text = $"{entry.Status} {entry.Method} {entry.Host}{entry.Path} {milliseconds} ms {entry.Cause}";
        var at = entry.Time.ToDateTime().ToString("O", CultureInfo.InvariantCulture);
        return new LogLine(entry.Client, at, text.TrimEnd(), IsError: false);
    }
}
