using Microsoft.AspNetCore.Http;
using SwarmOrleans.Contracts;
using Outcome = SwarmOrleans.Contracts.RequestGroup.Types.Outcome;

namespace SwarmOrleans.Proxy;

/// <summary>One attempt at a task. It decides the outcome that releases, canaries and problems go by.</summary>
internal sealed class TrackedRequest(RecentRequests recent, RequestKey key, Backend backend) : IDisposable
{
    // A client with a timeout of one second has spent a part of it on connecting.
    private static readonly TimeSpan AbandonedAfter = TimeSpan.FromMilliseconds(800);
    private static readonly TimeSpan LateAfter = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan UnansweredAfter = TimeSpan.FromSeconds(5);

    private TimeSpan _start = recent.Now;
    private volatile bool _isUploading;
    private Outcome? _recorded;

    public RequestKey Key => key;

    public Backend Backend => backend;

    /// <summary>That of the task's response; 0 before its head.</summary>
    public int Status { get; set; }

    /// <summary>What the response's headers make of it; null if its status decides.</summary>
    public Outcome? ResponseOutcome { get; set; }

    /// <summary>Its outcome may be worse than that of the version before.</summary>
    public bool HasFailed =>
        _recorded is { } outcome && WorseAnswers.IsWorse(Outcome.Answered, outcome, isHome: true);

    /// <summary>How long the client has waited since it has sent its whole request.</summary>
    public TimeSpan Elapsed => _isUploading ? TimeSpan.Zero : recent.Now - _start;

    /// <summary>How it stands while it has no answer.</summary>
    public Outcome InFlight => Elapsed >= UnansweredAfter ? Outcome.Unanswered : Outcome.Pending;

    public void BeginUpload() => _isUploading = true;

    public void EndUpload()
    {
        _start = recent.Now;
        _isUploading = false;
    }

    /// <summary>Records the response, once.</summary>
    public void Answer()
    {
        if (_recorded is not null)
        {
            return;
        }

        var isLate = Elapsed >= LateAfter;
        var byHeaders = isLate && ResponseOutcome == Outcome.Redirected ? null : ResponseOutcome;
        var byStatus = WorseAnswers.OutcomeOf(Status);
        Record(byHeaders ?? (isLate && byStatus == Outcome.Answered ? Outcome.AnsweredLate : byStatus));
    }

    /// <summary>True if the task has failed the request, and its status does not show that.</summary>
    /// <param name="failure">Null if the client has the whole response.</param>
    public bool End(Failure? failure)
    {
        if (failure == Failure.NotFound)
        {
            Status = failure.Status;
        }

        if (failure is null || Status >= StatusCodes.Status400BadRequest)
        {
            Answer();
            return false;
        }

        if (failure == Failure.ClientLeft)
        {
            if (_recorded is not null || Elapsed < AbandonedAfter)
            {
                return false;
            }

            Record(Outcome.Unanswered);
            return !recent.IsLongPoll(this);
        }

        // A stream that has lasted was answered, however it ends.
        var hasLasted = _recorded is not null && Elapsed >= UnansweredAfter;
        if (hasLasted || failure.IsOnReusedConnection || failure.Status < StatusCodes.Status500InternalServerError)
        {
            return false;
        }

        if (!backend.IsExcused)
        {
            Record(OutcomeOf(failure));
        }
        else if (InFlight == Outcome.Unanswered)
        {
            Record(Outcome.Unanswered);
        }

        return !backend.IsExcused;
    }

    public void Dispose()
    {
        if (_recorded is null)
        {
            recent.Forget(this);
        }
    }

    private static Outcome OutcomeOf(Failure failure)
    {
        if (failure.IsTimeout || failure == Failure.Silence)
        {
            return Outcome.Unanswered;
        }

        return failure.Stage == FailureStage.Final ? Outcome.Failed : Outcome.Unavailable;
    }

    private void Record(Outcome outcome)
    {
        recent.Record(this, outcome, replaced: _recorded);
        _recorded = outcome;
    }
}
