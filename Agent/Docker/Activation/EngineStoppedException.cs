namespace SwarmOrleans.Agent.Docker;

/// <summary>A request was not sent, because its connection would start an engine that was stopped on purpose.</summary>
internal sealed class EngineStoppedException() : HttpRequestException(Reason)
{
    public const string Reason = "docker.service was stopped, and swarmd does not start it";
}
