using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Routes;

/// <summary>Serves this node's access log to managers. They keep the cursor, so a restart loses no entry.</summary>
public sealed class AccessLogServer(string stateDirectory)
{
    // Half of an agent's streams, so that readers cannot lock out exec sessions.
    private const int MaxReaders = 64;

    private readonly string _path = AccessLogRing.PathIn(stateDirectory);
    private int _readers;

    /// <summary>Serves <see cref="AccessLogFormat.Stream"/> until the manager closes it.</summary>
    public async Task ServeAsync(NodeStream stream, CancellationToken cancellationToken)
    {
        try
        {
            if (Interlocked.Increment(ref _readers) > MaxReaders)
            {
                throw new NodeStreamException($"it serves at most {MaxReaders} readers at once", isTransient: true);
            }

            while (true)
            {
                var query = await stream.ReceiveAsync<AccessLogQuery>(cancellationToken);
                var page = await Task.Run(() => Read(query), cancellationToken);
                await stream.SendAsync(page, cancellationToken);
            }
        }
        finally
        {
            Interlocked.Decrement(ref _readers);
        }
    }

    private AccessLogPage Read(AccessLogQuery query)
    {
        try
        {
            return AccessLogReader.Read(_path, AccessLogRing.DefaultCapacity, query);
        }
        catch (FileNotFoundException)
        {
            throw new IOException($"{_path} does not exist; a proxy creates it when it starts");
        }
    }
}
