namespace SwarmOrleans.Recordings;

/// <summary>What the answers to one call look like, over all steps.</summary>
/// <param name="Call">Method, path and status: <c>GET /nodes/ID 200</c>.</param>
/// <param name="Members">Paths of all members that they had.</param>
internal sealed record Answer(string Call, IReadOnlyList<string> Members);
