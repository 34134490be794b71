using Grpc.Core;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Tests.Unit.DockerApi;

/// <summary>A feed of changes that has an end.</summary>
public sealed class RecordedChanges : Watch.WatchBase
{
    public List<WatchMessage.Types.Event> Events { get; } = [];

    public override Task Watch(WatchRequest request, IServerStreamWriter<WatchMessage> responseStream, ServerCallContext context)
    {
        return responseStream.WriteAsync(new WatchMessage { Events = { Events }, Version = new ObjectVersion { Index = 1 } });
    }
}
