using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Net.Http.Headers;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Store;
using SwarmOrleans.Web.Access;
using SwarmOrleans.Web.History;

namespace SwarmOrleans.Web.TaskLogs;

/// <summary>The end of a log as a text file, in time order. Its first lines say what is missing from it.</summary>
internal sealed class LogDownload(SwarmClients swarm, ISwarmStore store, TimeProvider time)
{
    // Lines must be held to be sorted: these two bound a manager's memory for that to 64 MiB.
    private const int MaxCharacters = 8 << 20;
    private const int MaxDownloads = 4;

    // A node whose engine hangs never ends its part.
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan WriteTimeout = TimeSpan.FromMinutes(5);

    private int _downloads;

    public void Map(IEndpointRouteBuilder routes)
    {
        foreach (var kind in LogSources.Kinds)
        {
            var pattern = $"/log/{kind}/{{id}}/download";
            routes.For(Operation.ReadStack).MapGet(pattern, context => AnswerAsync(context, kind));
        }
    }

    private static Task RefuseAsync(HttpContext context, int status, string reason)
    {
        context.Response.StatusCode = status;
        return context.Response.WriteAsync(reason, context.RequestAborted);
    }

    private static async Task WriteAsync(HttpContext context, string name, List<string> gaps, NewestLines lines)
    {
        var attachment = new ContentDispositionHeaderValue("attachment");
        attachment.SetHttpFileName($"{name}.log");
        context.Response.Headers.ContentDisposition = attachment.ToString();

        using var limit = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted);
        limit.CancelAfter(WriteTimeout);
        await using var file = new StreamWriter(context.Response.Body, bufferSize: 16 << 10, leaveOpen: true);
        foreach (var gap in gaps)
        {
            await file.WriteAsync($"# {gap}\n".AsMemory(), limit.Token);
        }

        foreach (var line in lines.Drain())
        {
            await file.WriteAsync($"{line.At} {line.Task} {line.Text}\n".AsMemory(), limit.Token);
        }
    }

    private async Task AnswerAsync(HttpContext context, string kind)
    {
        var (name, request) = LogSources.Of(kind, context, store.Current);
        var range = TimeRange.Parse(context.Request.QueryString.ToString(), time.GetUtcNow());
        range.Limit(request);
        name ??= range.IsLive ? null : LogSources.IdOf(context);
        context.Response.ContentType = "text/plain; charset=utf-8";
        if (range.Error is not null)
        {
            await RefuseAsync(context, StatusCodes.Status400BadRequest, range.Error);
            return;
        }

        if (name is null)
        {
            await RefuseAsync(context, StatusCodes.Status404NotFound, "The service or task does not exist.");
            return;
        }

        try
        {
            if (Interlocked.Increment(ref _downloads) > MaxDownloads)
            {
                const string Busy = "Too many logs are being downloaded from this manager. Try again shortly.";
                await RefuseAsync(context, StatusCodes.Status429TooManyRequests, Busy);
                return;
            }

            var lines = new NewestLines(MaxCharacters);
            var gaps = await ReadAsync(request, context.Request.Query["q"].ToString(), lines, context.RequestAborted);
            await WriteAsync(context, name, gaps, lines);
        }
        catch (RpcException e) when (!context.RequestAborted.IsCancellationRequested)
        {
            await RefuseAsync(context, Actions.ActionEndpoints.StatusOf(e), e.Status.Detail);
        }
        finally
        {
            Interlocked.Decrement(ref _downloads);
        }
    }

    /// <returns>What is missing.</returns>
    private async Task<List<string>> ReadAsync(
        SubscribeLogsRequest request, string term, NewestLines lines, CancellationToken cancellationToken)
    {
        request.Options.Tail = LogLine.Tail(LogLine.Depth);
        request.Options.AcceptsWarnings = true;
        var deadline = (time.GetUtcNow() + ReadTimeout).UtcDateTime;
        var linesByTask = new Dictionary<string, int>();
        var gaps = new List<string>();
        try
        {
            using var call = swarm.Logs.SubscribeLogs(request, null, deadline, cancellationToken);
            await foreach (var batch in call.ResponseStream.ReadAllAsync(cancellationToken))
            {
                var view = store.Current;
                gaps.AddRange(batch.Messages.Select(message => message.Warning).Where(text => text.Length > 0));
                foreach (var message in batch.Messages.Where(message => message.Warning.Length == 0))
                {
                    var taskId = message.Context?.TaskId ?? "";
                    linesByTask[taskId] = linesByTask.GetValueOrDefault(taskId) + 1;
                    var line = LogLine.Of(message, view, time.GetUtcNow());
                    if (line.Has(term))
                    {
                        lines.Add(line);
                    }
                }
            }
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.DeadlineExceeded)
        {
            gaps.Add($"Incomplete: not all nodes have answered within {ReadTimeout.TotalSeconds} seconds.");
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unknown)
        {
            // The manager ends a log with this status if some nodes could not be read.
            gaps.Add(e.Status.Detail);
        }

        if (linesByTask.Values.Any(count => count >= LogLine.Depth))
        {
            gaps.Add($"Only the last {LogLine.Depth} lines of each task were read; swarmctl service logs has all.");
        }

        if (lines.Dropped > 0)
        {
            gaps.Add($"{lines.Dropped} older lines are left out; swarmctl service logs has all.");
        }

        return gaps;
    }
}
