namespace SwarmOrleans.Raft.Elections;

/// <summary>
/// A link's last vote request and its response. An equal request gets that response again, as if the network had lost
/// it and delayed a duplicate of the first response.
/// </summary>
internal sealed class RepeatedVote
{
    /// <summary>The length of a response to a vote or pre-vote: the term, then the result.</summary>
    public const int ResponseLength = 9;

    private byte[]? _request;
    private byte[]? _response;

    /// <summary>Whether the request that was last written needs no network.</summary>
    public bool IsRepeated { get; private set; }

    /// <summary>Notes the first part of a vote request.</summary>
    public void NoteRequest(ReadOnlySpan<byte> request)
    {
        IsRepeated = _response is not null && request.SequenceEqual(_request);
        if (!IsRepeated)
        {
            _request = request.ToArray();
            _response = null;
        }
    }

    /// <summary>For other requests, and for a vote in several parts, whose first may lack the term.</summary>
    public void Forget()
    {
        _request = null;
        _response = null;
        IsRepeated = false;
    }

    public void NoteResponse(ReadOnlySpan<byte> response)
    {
        if (_request is not null && response.Length == ResponseLength)
        {
            _response = response.ToArray();
        }
    }

    /// <returns>The length of the response.</returns>
    public int Replay(Span<byte> destination)
    {
        _response.CopyTo(destination);
        Forget();
        return ResponseLength;
    }
}
