using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using Grpc.Core;

namespace SwarmOrleans.Contracts;

/// <summary>Probes connectivity to a manager over gRPC.</summary>
public sealed class WayProbe(TimeProvider time)
{
    private const int Tries = 3;

    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(3);

    // Fills several packets, even with jumbo frames.
    private static readonly ByteString LargePayload = ByteString.CopyFrom(new byte[32 << 10]);

    /// <summary>Records in <paramref name="way"/> the round-trip time, the clock offset, and whether large requests arrive.</summary>
    public async Task MeasureAsync(CallInvoker manager, Way way, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(way);
        var client = new Doctor.DoctorClient(manager);
        try
        {
            // The first call may have to connect.
            await ProbeAsync(client, ByteString.Empty, cancellationToken);
            var best = TimeSpan.MaxValue;
            for (var i = 0; i < Tries; i++)
            {
                var (begin, stamp) = (time.GetUtcNow(), time.GetTimestamp());
                var response = await ProbeAsync(client, ByteString.Empty, cancellationToken);
                var roundTrip = time.GetElapsedTime(stamp);
                if (roundTrip < best)
                {
                    best = roundTrip;
                    way.ClockAhead = Duration.FromTimeSpan(response.Time.ToDateTimeOffset() - (begin + (roundTrip / 2)));
                }
            }

            way.RoundTrip = Duration.FromTimeSpan(best);
        }
        catch (RpcException e) when (!cancellationToken.IsCancellationRequested)
        {
            way.Problem = e.StatusCode == StatusCode.DeadlineExceeded
                ? $"no response within {ProbeTimeout.TotalSeconds:0} s"
                : (e.Status.DebugException?.GetBaseException().Message ?? e.Status.Detail);
            return;
        }

        try
        {
            await ProbeAsync(client, LargePayload, cancellationToken);
        }
        catch (RpcException) when (!cancellationToken.IsCancellationRequested)
        {
            way.LosesLongRequests = true;
        }
    }

    private static async Task<ProbeResponse> ProbeAsync(Doctor.DoctorClient client, ByteString content, CancellationToken cancellationToken) =>
        await client.ProbeAsync(new ProbeRequest { Content = content }, deadline: TimeProvider.System.GetUtcNow().UtcDateTime + ProbeTimeout, cancellationToken: cancellationToken);
}
