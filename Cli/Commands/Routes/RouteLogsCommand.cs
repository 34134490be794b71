using System.CommandLine;
using System.Globalization;
using Grpc.Core;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Flags;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Routes;

/// <summary><c>swarmctl route logs</c>: the access log of all proxies.</summary>
internal sealed class RouteLogsCommand(GlobalOptions globals)
{
    private readonly Argument<string?> _host = new("HOST")
    {
        Description = "show only requests for this host, or for the routes of a wildcard such as *.example.com",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly Option<bool> _follow = new("--follow", "-f") { Description = "follow new requests" };

    private readonly Option<string> _tail = new("--tail")
    {
        Description = "number of requests to show from the end of the merged log, or all",
        DefaultValueFactory = _ => "all",
    };

    private readonly TimeRangeFlags _range = new("requests");
    private readonly Option<string?> _requestId = new("--request-id")
    {
        Description = "show only the request with this ID, as on an error page",
    };

    private readonly Option<bool> _errors = new("--errors")
    {
        Description = "show only statuses of 500 and above, and requests that the proxy refused or could not forward",
    };

    public Command Create()
    {
        var command = new Command("logs", "Show the requests that the proxies have served")
        {
            _host, _follow, _tail, _range.Since, _range.Until, _requestId, _errors,
        };
        command.Aliases.Add("log");
        command.SetAction(RunAsync);
        return command;
    }

    // An empty variable in a script must not select everything.
    private static string NotEmpty(string name, string? value)
    {
        if (value is "")
        {
            throw new CommandException($"{name}: must not be empty");
        }

        return value ?? "";
    }

    private async Task RunAsync(ParseResult result, CancellationToken cancellationToken)
    {
        var request = RequestOf(result);
        var client = new AccessLogs.AccessLogsClient(globals.Connect(result));
        try
        {
            using var call = client.ReadAccessLog(request, cancellationToken: cancellationToken);
            while (await call.ResponseStream.MoveNext(cancellationToken))
            {
                Print(result, call.ResponseStream.Current);
            }
        }
        catch (Exception e) when (request.Follow && cancellationToken.IsCancellationRequested
            && e is RpcException or OperationCanceledException)
        {
            // The user has seen enough.
        }
    }

    private ReadAccessLogRequest RequestOf(ParseResult result)
    {
        var filter = new AccessLogFilter
        {
            Host = NotEmpty("HOST", result.GetValue(_host)),
            RequestId = NotEmpty("--request-id", result.GetValue(_requestId)),
            OnlyErrors = result.GetValue(_errors),
        };
        (filter.Since, filter.Until) = _range.Read(result);
        var request = new ReadAccessLogRequest { Filter = filter, Follow = result.GetValue(_follow) };
        var tail = result.GetValue(_tail);
        if (tail == "all")
        {
            return request;
        }

        if (!uint.TryParse(tail, NumberStyles.None, CultureInfo.InvariantCulture, out var count))
        {
            throw new CommandException($"--tail: \"{tail}\" must be a number of requests or \"all\"");
        }

        request.Tail = count;
        return request;
    }

    private void Print(ParseResult result, ReadAccessLogResponse response)
    {
        foreach (var warning in response.Warnings)
        {
            globals.Error.WriteLine($"Warning: {ControlCharacters.EscapeCell(warning)}");
        }

        if (globals.IsJson(result))
        {
            globals.WriteJson(response.Entries);
        }
        else
        {
            var showsIds = globals.ShowsIds(result);
            globals.Output.Write(string.Concat(response.Entries.Select(e => $"{RouteLogLine.Of(e, showsIds)}\n")));
        }

        globals.Output.Flush();
    }
}
