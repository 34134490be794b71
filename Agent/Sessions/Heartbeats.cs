using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.History;
using SwarmOrleans.Agent.Networks;
using SwarmOrleans.Agent.Nodes;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Sessions;

/// <summary>Sends the heartbeats of one session after another (DSP-3). Usage reports travel with them.</summary>
internal sealed class Heartbeats(
    ConditionMonitor? conditions, UsageSampler? sampler, TimeProvider time, ListenerMonitor? listeners = null)
{
    /// <summary>A larger report takes a call of its own, so that it cannot delay a heartbeat on a slow link.</summary>
    public const int MaxReportSize = 16 << 10;

    private static readonly TimeSpan MaxTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan MaxSamplingDrift = TimeSpan.FromSeconds(1.5);
    private static readonly TimeSpan SamplingLead = TimeSpan.FromMilliseconds(250);

    private readonly AsyncSignal _wanted = new();
    private volatile bool _carriesReports;
    private UsageReport? _report;

    /// <summary>The longest backoff, as the last response named it.</summary>
    public TimeSpan MaxBackoff { get; private set; } = Reconnects.DefaultMaxBackoff;

    public void SendNow() => _wanted.Set();

    /// <summary>Keeps the report for the next heartbeat. False if it needs a call of its own.</summary>
    public bool TryCarry(UsageReport report)
    {
        var fits = _carriesReports && report.CalculateSize() <= MaxReportSize;
        return fits && Interlocked.CompareExchange(ref _report, report, null) is null;
    }

    /// <summary>Runs until cancelled, or until a heartbeat fails.</summary>
    /// <exception cref="TimeoutException">The manager has not answered.</exception>
    public async Task RunAsync(IDispatcherClient dispatcher, string sessionId, CancellationToken cancellationToken)
    {
        // The manager of this session may ask for another period, and a report from before the outage is outdated.
        _carriesReports = false;
        _report = null;
        var timeout = MaxTimeout;
        while (true)
        {
            var request = new HeartbeatRequest
            {
                SessionId = sessionId,
                Conditions = conditions?.Report(),
                Listeners = listeners?.Report,
                UsageReport = Interlocked.Exchange(ref _report, null),
            };
            var response = await SendAsync(dispatcher, request, timeout, cancellationToken);
            MaxBackoff = response.MaxBackoff?.ToTimeSpan() ?? Reconnects.DefaultMaxBackoff;
            var period = response.Period.ToTimeSpan();
            var suitsSampling = (period - UsageSampling.Period).Duration() < MaxSamplingDrift;
            _carriesReports = response.AcceptsUsageReport && suitsSampling;
            if (_carriesReports)
            {
                sampler?.SampleIn(period - SamplingLead);
            }

            // A manager that is frozen or cut off closes no connection. The node counts as down after three periods:
            // the third is for finding another.
            timeout = TimeSpan.FromSeconds(Math.Clamp(period.TotalSeconds, 1, MaxTimeout.TotalSeconds));
            await _wanted.WaitAsync(period, time, cancellationToken);
        }
    }

    private async Task<HeartbeatResponse> SendAsync(
        IDispatcherClient dispatcher, HeartbeatRequest request, TimeSpan timeout, CancellationToken cancellationToken)
    {
        try
        {
            return await dispatcher.HeartbeatAsync(request, cancellationToken)
                .WaitAsync(timeout, time, cancellationToken);
        }
        catch (TimeoutException)
        {
            throw new TimeoutException("heartbeat timed out");
        }
    }
}
