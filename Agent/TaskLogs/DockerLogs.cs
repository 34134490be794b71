using System.Globalization;
using System.Runtime.CompilerServices;
using Docker.DotNet;
using Docker.DotNet.Models;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Docker;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.TaskLogs;

/// <summary>A container's logs, as the engine keeps them.</summary>
internal sealed class DockerLogs(DockerClient client, Func<CancellationToken, Task<string>> resolve)
{
    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan BatchDelay = TimeSpan.FromMilliseconds(20);

    // They follow from the task, so a periodic read need not inspect the container again.
    private IReadOnlyList<LogAttr>? _details;

    /// <exception cref="TaskException">There is no container, or its log driver cannot be read.</exception>
    public async IAsyncEnumerable<LogMessage> ReadAsync(LogSubscriptionOptions options, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        if (options is { Follow: true, AcceptsWarnings: true } && await OutageAsync(cancellationToken) is { } outage)
        {
            yield return new LogMessage { Warning = $"{outage}; the lines follow when it is back" };
        }

        var isNew = false;
        if (options.Follow || _details is not { } details)
        {
            (var description, isNew) = await FindAsync(options.Follow, cancellationToken);
            details = LogDetails.Of(description);
            _details = details;
        }

        using var output = await OpenAsync(await resolve(cancellationToken), options, isNew, cancellationToken);
        if (options is { Follow: false, Tail: < 0 })
        {
            // The engine flushes each line, and would wake this process for every one.
            await Task.Delay(BatchDelay, cancellationToken);
        }

        var stdout = new EngineLines(LogStream.Stdout);
        var stderr = new EngineLines(LogStream.Stderr);
        var buffer = new byte[32 << 10];
        var skipped = options.Tail;
        while (await ReadAsync(output, buffer, cancellationToken) is { EOF: false } read)
        {
            var lines = read.Target == MultiplexedStream.TargetStream.StandardError ? stderr : stdout;
            foreach (var message in lines.Add(buffer.AsSpan(0, read.Count)))
            {
                if (skipped-- <= 0)
                {
                    message.Attrs.Add(details);
                    yield return message;
                }
            }
        }

        foreach (var message in stdout.End().Concat(stderr.End()))
        {
            message.Attrs.Add(details);
            yield return message;
        }
    }

    private static Task<MultiplexedStream.ReadResult> ReadAsync(MultiplexedStream output, byte[] buffer, CancellationToken cancellationToken) =>
        Errors.TranslateAsync(() => output.ReadOutputAsync(buffer, 0, buffer.Length, cancellationToken));

    private async Task<string?> OutageAsync(CancellationToken cancellationToken)
    {
        try
        {
            await Errors.TranslateAsync(() => client.System.PingAsync(cancellationToken));
            return null;
        }
        catch (TaskException e)
        {
            return e.IsTemporary ? e.Message : null;
        }
    }

    // The engine ends the log of a container that has not started at once, although it is followed.
    private async Task<(ContainerInspectResponse Container, bool IsNew)> FindAsync(bool isFollowed, CancellationToken cancellationToken)
    {
        for (var isNew = false; ; isNew = true)
        {
            try
            {
                var container = await resolve(cancellationToken);
                var found = await Errors.TranslateAsync(() => client.Containers.InspectContainerAsync(container, cancellationToken));
                if (!isFollowed || found.State is not { Status: "created", ExitCode: 0 })
                {
                    return (found, isNew);
                }
            }
            catch (TaskException e) when (isFollowed && (e.IsTemporary || e.InnerException is DockerContainerNotFoundException))
            {
                // It is not there yet. When it never comes, the task's end ends this.
            }

            await Task.Delay(PollPeriod, cancellationToken);
        }
    }

    // All that a container writes is new to one who has waited for it to start.
    private Task<MultiplexedStream> OpenAsync(
        string container, LogSubscriptionOptions options, bool isNew, CancellationToken cancellationToken)
    {
        var parameters = new ContainerLogsParameters
        {
            ShowStdout = options.Streams.Count == 0 || options.Streams.Contains(LogStream.Stdout),
            ShowStderr = options.Streams.Count == 0 || options.Streams.Contains(LogStream.Stderr),
            Timestamps = true,
            Follow = options.Follow,
            Since = options.Since is { } since ? string.Create(CultureInfo.InvariantCulture, $"{since.Seconds}.{since.Nanos:D9}") : null,
            Tail = options.Tail < 0 && !isNew ? (-options.Tail - 1).ToString(CultureInfo.InvariantCulture) : "all",
        };
        return Errors.TranslateAsync(() => client.Containers.GetContainerLogsAsync(container, parameters, cancellationToken));
    }
}
