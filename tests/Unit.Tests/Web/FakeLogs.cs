using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using Grpc.Core;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Tests.Unit.Web;

/// <summary>Sends the lines that a test has added, in that order, and ends.</summary>
internal sealed class FakeLogs : Logs.LogsBase
{
    private readonly List<LogMessage> _messages = [];

    /// <summary>The error that follows the lines.</summary>
    public Status? Failure { get; set; }

    public void Add(string taskId, long second, string text) => _messages.Add(new LogMessage
    {
        Context = new LogContext { TaskId = taskId },
        Timestamp = new Timestamp { Seconds = second },
        Data = ByteString.CopyFromUtf8($"{text}\n"),
    });

    public override async Task SubscribeLogs(
        SubscribeLogsRequest request,
        IServerStreamWriter<SubscribeLogsMessage> responseStream,
        ServerCallContext context)
    {
        await responseStream.WriteAsync(new SubscribeLogsMessage { Messages = { _messages } });
        if (Failure is { } failure)
        {
            throw new RpcException(failure);
        }
    }
}
