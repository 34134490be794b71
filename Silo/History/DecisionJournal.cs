using System.Threading.Channels;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Control.Monitoring;

namespace SwarmOrleans.Silo.History;

/// <summary>Queues this manager's decisions about services and forwards them in batches. It never blocks: overflow is dropped.</summary>
public sealed partial class DecisionJournal(TimeProvider time, ILogger<DecisionJournal> logger)
{
    private const int MaxWaiting = 10_000;
    private const int MaxTextLength = 2000;

    private static readonly TimeSpan Batch = TimeSpan.FromMilliseconds(250);

    private readonly Channel<(string ServiceId, Decision Decision)> _waiting =
        Channel.CreateBounded<(string, Decision)>(new BoundedChannelOptions(MaxWaiting) { FullMode = BoundedChannelFullMode.DropWrite, SingleReader = true });

    /// <summary>A decision was made.</summary>
    public void Note(string serviceId, string text) => _waiting.Writer.TryWrite((serviceId, DecisionOf(text, 1)));

    /// <summary>Decisions that were made together, each with how often: equal ones take one place in the queue, so that a service of many tasks does not fill it.</summary>
    public void Note(string serviceId, IReadOnlyDictionary<string, int> decisions)
    {
        ArgumentNullException.ThrowIfNull(decisions);
        foreach (var (text, count) in decisions)
        {
            _waiting.Writer.TryWrite((serviceId, DecisionOf(text, count)));
        }
    }

    /// <summary>Hands on until cancelled.</summary>
    /// <param name="deliver">Takes a service's decisions, in their order.</param>
    /// <param name="cancellationToken">Ends it.</param>
    public async Task RunAsync(Func<string, IReadOnlyList<Decision>, Task> deliver, CancellationToken cancellationToken)
    {
        while (await _waiting.Reader.WaitToReadAsync(cancellationToken))
        {
            await Task.Delay(Batch, time, cancellationToken);
            foreach (var (serviceId, decisions) in Take())
            {
                try
                {
                    await deliver(serviceId, decisions).WaitAsync(cancellationToken);
                }
#pragma warning disable CA1031 // What was decided is done; that it is missing in a history harms nobody.
                catch (Exception e) when (!cancellationToken.IsCancellationRequested)
#pragma warning restore CA1031
                {
                    LogLost(serviceId, e.GetBaseException().Message);
                }
            }
        }
    }

    private Decision DecisionOf(string text, int count) =>
        new(time.GetUtcNow(), Truncation.To(MaxTextLength, text), count);

    // Equal ones become one with a count.
    private Dictionary<string, List<Decision>> Take()
    {
        var batch = new Dictionary<string, List<Decision>>();
        var places = new Dictionary<(string ServiceId, string Text), int>();
        for (var left = MaxWaiting; left > 0 && _waiting.Reader.TryRead(out var next); left--)
        {
            if (!batch.TryGetValue(next.ServiceId, out var decisions))
            {
                batch.Add(next.ServiceId, decisions = []);
            }

            if (places.TryAdd((next.ServiceId, next.Decision.Text), decisions.Count))
            {
                decisions.Add(next.Decision);
            }
            else
            {
                var same = places[(next.ServiceId, next.Decision.Text)];
                decisions[same] = decisions[same] with { Count = decisions[same].Count + next.Decision.Count };
            }
        }

        return batch;
    }

    [LoggerMessage(5100, LogLevel.Debug, "cannot record a decision in the history of service {ServiceId}: {Reason}")]
    private partial void LogLost(string serviceId, string reason);
}
