namespace SwarmOrleans.EngineApi.Membership;

/// <summary>This node cannot join or leave a swarm.</summary>
/// <param name="message">Why, as the client shows it.</param>
/// <param name="inner">The cause.</param>
public sealed class MembershipException(string message, Exception? inner = null) : Exception(message, inner);
