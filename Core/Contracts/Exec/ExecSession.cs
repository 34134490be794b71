using Google.Protobuf;
using Grpc.Core;

namespace SwarmOrleans.Contracts;

/// <summary>Receives bytes that are valid until it returns.</summary>
public delegate ValueTask ByteSink(ReadOnlyMemory<byte> data, CancellationToken cancellationToken);

/// <summary>The client's end of an exec, run, cp or port-forward session. Writes may be concurrent. Failures surface on reads, as <see cref="NodeStreamException"/>.</summary>
public sealed class ExecSession : IDisposable
{
    /// <summary>The node stream protocol.</summary>
    public const string Protocol = "exec";

    /// <summary>Read size of both ends. It keeps messages off the large object heap.</summary>
    public const int ChunkBytes = 64 << 10;

    private readonly SemaphoreSlim _writing = new(1);
    private readonly NodeStream _stream;

    private ExecSession(AsyncDuplexStreamingCall<StreamFrame, StreamFrame> call) => _stream = new("the manager", call.ResponseStream, call.RequestStream, call.Dispose);

    /// <summary>The agent's reply to the request.</summary>
    public ExecStarted Started { get; private set; } = new();

    /// <summary>Returns once the session has started. The token cancels only that wait.</summary>
    /// <exception cref="RpcException">The manager is unreachable or refused the call.</exception>
    public static async Task<ExecSession> OpenAsync(CallInvoker manager, ExecRequest request, Action<string> warn, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(request);
        ArgumentNullException.ThrowIfNull(warn);
        var client = new TaskExec.TaskExecClient(manager);
        var session = new ExecSession(request.ActionCase switch
        {
            ExecRequest.ActionOneofCase.Run => client.Run(new CallOptions()),
            ExecRequest.ActionOneofCase.Copy => client.Copy(new CallOptions()),
            ExecRequest.ActionOneofCase.PortForward => client.PortForward(new CallOptions()),
            _ => client.Exec(new CallOptions()),
        });
        try
        {
            await session.TryWriteAsync(new StreamFrame { Control = request.ToByteString() }, cancellationToken);
            ExecOutput output;
            while ((output = await session._stream.ReceiveAsync<ExecOutput>(cancellationToken)).Started is null)
            {
                warn(output.Warning);
            }

            session.Started = output.Started;
            return session;
        }
        catch (Exception e)
        {
            session.Dispose();
            if (e is NodeStreamException { InnerException: RpcException rpc })
            {
                throw rpc;
            }

            throw;
        }
    }

    /// <summary>Sends input. False once the session is over.</summary>
    public Task<bool> WriteAsync(ReadOnlyMemory<byte> data) => TryWriteAsync(new StreamFrame { Data = UnsafeByteOperations.UnsafeWrap(data) });

    /// <summary>Sends a resize or a signal, in order with the input.</summary>
    public Task SendAsync(ExecInput input) => TryWriteAsync(new StreamFrame { Control = input.ToByteString() });

    /// <summary>Sends a stream as the input, then half-closes.</summary>
    public async Task SendAllAsync(Stream input, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(input);
        var buffer = new byte[ChunkBytes];
        while (await input.ReadAsync(buffer, cancellationToken) is > 0 and var count)
        {
            if (!await WriteAsync(buffer.AsMemory(0, count)))
            {
                return;
            }
        }

        await TryWriteAsync(new StreamFrame { EndOfData = true }, CancellationToken.None);
    }

    /// <summary>Passes on the output and returns the exit status. A half-close reaches <paramref name="output"/> as empty data.</summary>
    public async Task<int> ReceiveAllAsync(ByteSink output, ByteSink error, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(output);
        ArgumentNullException.ThrowIfNull(error);
        while (await _stream.ReadFrameAsync(cancellationToken) is { } frame)
        {
            switch (frame.HasControl ? ExecOutput.Parser.ParseFrom(frame.Control) : null)
            {
                case { HasExitStatus: true } exit:
                    return exit.ExitStatus;
                case { HasStderr: true } message:
                    await error(message.Stderr.Memory, cancellationToken);
                    break;
                case null:
                    await output(frame.Error is null ? frame.Data.Memory : throw new NodeStreamException(frame.Error.Text), cancellationToken);
                    break;
            }
        }

        throw new NodeStreamException("lost the connection to the manager");
    }

    /// <inheritdoc />
    public void Dispose() => _stream.Dispose();

    private async Task<bool> TryWriteAsync(StreamFrame frame, CancellationToken cancellationToken = default)
    {
        await _writing.WaitAsync(cancellationToken);
        try
        {
            await _stream.WriteFrameAsync(frame, cancellationToken);
            return true;
        }
        catch (NodeStreamException)
        {
            return false;
        }
        finally
        {
            _writing.Release();
        }
    }
}
