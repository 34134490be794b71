using Google.Protobuf.WellKnownTypes;

namespace SwarmOrleans.Web.Events;

/// <summary>An event of a swarm object.</summary>
/// <param name="At">When.</param>
/// <param name="Kind">Of the object, as <c>service</c>.</param>
/// <param name="Name">Its name.</param>
/// <param name="Link">Its page; empty when it has none.</param>
/// <param name="What">In a few words.</param>
public sealed record SwarmEvent(Timestamp? At, string Kind, string Name, string Link, string What);
