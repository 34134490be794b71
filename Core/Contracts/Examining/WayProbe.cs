using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using Grpc.Core;

namespace SwarmOrleans.Contracts;

/// <summary>Measures the way to a manager by calls to it.</summary>
public sealed class WayProbe(TimeProvider time)
{
    private const int Tries = 3;

    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(3);

    // Some packets of the largest size that networks have.
    private static readonly ByteString LongContent = ByteString.CopyFrom(new byte[32 << 10]);

    /// <summary>Says in <paramref name="way"/> how long an answer takes, how far the other clock is ahead, and whether long requests arrive.</summary>
    public async Task MeasureAsync(CallInvoker manager, Way way, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(way);
        var client = new Doctor.DoctorClient(manager);
        try
        {
            // The first call may have to connect.
            await AskAsync(client, ByteString.Empty, cancellationToken);
            var best = TimeSpan.MaxValue;
            for (var i = 0; i < Tries; i++)
            {
                var (begin, stamp) = (time.GetUtcNow(), time.GetTimestamp());
                var answer = await AskAsync(client, ByteString.Empty, cancellationToken);
                var roundTrip = time.GetElapsedTime(stamp);
                if (roundTrip < best)
                {
                    best = roundTrip;
                    way.ClockAhead = Duration.FromTimeSpan(answer.Time.ToDateTimeOffset() - (begin + (roundTrip / 2)));
                }
            }

            way.RoundTrip = Duration.FromTimeSpan(best);
        }
        catch (RpcException e) when (!cancellationToken.IsCancellationRequested)
        {
            way.Problem = e.StatusCode == StatusCode.DeadlineExceeded
                ? $"no answer within {ProbeTimeout.TotalSeconds:0} s"
                : (e.Status.DebugException?.GetBaseException().Message ?? e.Status.Detail);
            return;
        }

        try
        {
            await AskAsync(client, LongContent, cancellationToken);
        }
        catch (RpcException) when (!cancellationToken.IsCancellationRequested)
        {
            way.LosesLongRequests = true;
        }
    }

    private static async Task<ProbeResponse> AskAsync(Doctor.DoctorClient client, ByteString content, CancellationToken cancellationToken) =>
        await client.ProbeAsync(new ProbeRequest { Content = content }, deadline: TimeProvider.System.GetUtcNow().UtcDateTime + ProbeTimeout, cancellationToken: cancellationToken);
}
